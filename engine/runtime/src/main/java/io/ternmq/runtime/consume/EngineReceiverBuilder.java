package io.ternmq.runtime.consume;

import io.ternmq.Filter;
import io.ternmq.Receiver;
import io.ternmq.ReceiverBuilder;
import io.ternmq.StartAt;
import io.ternmq.engine.Engine;
import io.ternmq.engine.GroupMember;
import io.ternmq.engine.MemberOptions;
import io.ternmq.protocol.receive.Ordering;
import io.ternmq.runtime.message.Awaiting;
import io.ternmq.runtime.message.Converters;
import io.ternmq.runtime.read.OpenReceivers;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Builds an {@link EngineReceiver}. */
public final class EngineReceiverBuilder implements ReceiverBuilder {

    private final Engine engine;
    private final Converters converters;
    private final OpenReceivers openReceivers;
    private final String group;
    private final String topic;
    private Filter filter = Filter.all();
    private StartAt start = StartAt.EARLIEST;
    private Ordering ordering = Ordering.KEYS;
    private @Nullable String lane;

    public EngineReceiverBuilder(
            Engine engine, Converters converters, OpenReceivers openReceivers, String group, String topic) {
        this.engine = engine;
        this.converters = converters;
        this.openReceivers = openReceivers;
        this.group = group;
        this.topic = topic;
    }

    @Override
    public ReceiverBuilder filter(Filter newFilter) {
        filter = newFilter;
        return this;
    }

    @Override
    public ReceiverBuilder ordered() {
        ordering = Ordering.ALL;
        return this;
    }

    @Override
    public ReceiverBuilder unordered() {
        ordering = Ordering.NONE;
        return this;
    }

    @Override
    public ReceiverBuilder lane(String newLane) {
        if (newLane.isEmpty()) {
            throw new IllegalArgumentException("lane: '' (expected: not empty)");
        }
        lane = newLane;
        return this;
    }

    @Override
    public ReceiverBuilder startAt(StartAt newStart) {
        start = newStart;
        return this;
    }

    @Override
    public Receiver open() {
        MemberOptions memberOptions = new MemberOptions(
                group, MemberOptions.Mode.LEASED, Map.of(topic, filter), ordering, Optional.ofNullable(lane), start);
        GroupMember member = Awaiting.get(engine.join(memberOptions, () -> {}));
        return openReceivers.opened(new EngineReceiver(group, engine, member, topic, converters, openReceivers));
    }
}
