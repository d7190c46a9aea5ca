package io.ternmq.runtime;

import io.ternmq.Admin;
import io.ternmq.Health;
import io.ternmq.Lag;
import io.ternmq.Schedules;
import io.ternmq.TernMQException;
import io.ternmq.TopicDescription;
import io.ternmq.engine.Engine;
import io.ternmq.engine.EngineAdmin;
import io.ternmq.runtime.message.Awaiting;
import io.ternmq.runtime.message.Converters;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The blocking {@link Admin} API on top of an {@link EngineAdmin}. */
final class BlockingAdmin implements Admin {

    /** Short, because health probes time out quickly. */
    private static final Duration HEALTH_MAX = Duration.ofSeconds(5);

    private final Engine engine;
    private final Converters converters;

    BlockingAdmin(Engine engine, Converters converters) {
        this.engine = engine;
        this.converters = converters;
    }

    @Override
    public Schedules schedules() {
        return new EngineSchedules(engine.admin(), converters);
    }

    @Override
    public List<String> topics() {
        return Awaiting.get(engine.admin().topics());
    }

    @Override
    public Optional<TopicDescription> topic(String name) {
        return Awaiting.get(engine.admin().topic(name));
    }

    @Override
    public void putTopic(String name, int partitions) {
        putTopic(name, partitions, Map.of());
    }

    @Override
    public void putTopic(String name, int partitions, Map<String, String> attributes) {
        if (partitions < 1 || partitions > 1_024) {
            throw new IllegalArgumentException("partitions: " + partitions + " (expected: 1 to 1024)");
        }
        Awaiting.get(engine.admin().putTopic(name, partitions, Map.copyOf(attributes)));
    }

    @Override
    public boolean deleteTopic(String name) {
        return Awaiting.get(engine.admin().deleteTopic(name));
    }

    @Override
    public List<String> groups() {
        return Awaiting.get(engine.admin().groups());
    }

    @Override
    public boolean deleteGroup(String name) {
        return Awaiting.get(engine.admin().deleteGroup(name));
    }

    @Override
    public Lag lag(String group, String topic) {
        return Awaiting.get(engine.lag(group, topic));
    }

    @Override
    public Health health() {
        try {
            return Awaiting.get(engine.admin().health(), HEALTH_MAX);
        } catch (TernMQException e) {
            return Health.down(String.valueOf(e.getMessage()));
        }
    }

    @Override
    public void reset(String group, String topic, Instant time) {
        Awaiting.get(engine.admin().reset(group, topic, time));
    }
}
