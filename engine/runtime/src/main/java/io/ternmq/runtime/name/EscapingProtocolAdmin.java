package io.ternmq.runtime.name;

import static io.ternmq.admin.NameEscaping.escape;

import io.ternmq.Partition;
import io.ternmq.TopicDescription;
import io.ternmq.admin.NameEscaping;
import io.ternmq.admin.ScheduleAdmin;
import io.ternmq.engine.ProtocolAdmin;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** The {@link ProtocolAdmin} of an {@link EscapingEngine}. */
record EscapingProtocolAdmin(ProtocolAdmin admin) implements ProtocolAdmin {
    private static List<String> shown(List<String> names) {
        return names.stream().map(NameEscaping::unescape).sorted().toList();
    }

    @Override
    public CompletableFuture<List<String>> topics() {
        return admin.topics().thenApply(EscapingProtocolAdmin::shown);
    }

    @Override
    public CompletableFuture<Map<Partition, Integer>> partitionNumbers(String topic) {
        Spelling spelling = Spelling.of(topic);
        return admin.partitionNumbers(escape(topic))
                .thenApply(numbers ->
                        numbers.keySet().stream().collect(Collectors.toUnmodifiableMap(spelling::shown, numbers::get)));
    }

    @Override
    public CompletableFuture<Optional<TopicDescription>> topic(String name) {
        return admin.topic(escape(name))
                .thenApply(found -> found.map(topic -> new TopicDescription(
                        name, Spelling.of(name).shown(topic.partitions()), topic.messages(), topic.waiting())));
    }

    @Override
    public CompletableFuture<Void> putTopic(String name, int partitions, Map<String, String> attributes) {
        return admin.putTopic(escape(name), partitions, attributes);
    }

    @Override
    public CompletableFuture<Boolean> deleteTopic(String name) {
        return admin.deleteTopic(escape(name));
    }

    @Override
    public CompletableFuture<List<String>> groups() {
        return admin.groups()
                .thenApply(names ->
                        names.stream().map(NameEscaping::unescapeGroup).sorted().toList());
    }

    @Override
    public CompletableFuture<Boolean> deleteGroup(String name) {
        return admin.deleteGroup(NameEscaping.escapeGroup(name));
    }

    /** Not wrapped, because the schedules API escapes topic names itself. */
    @Override
    public ScheduleAdmin schedules() {
        return admin.schedules();
    }

    @Override
    public void forgetRoute(String topic) {
        admin.forgetRoute(escape(topic));
    }

    @Override
    public CompletableFuture<Void> reset(String group, String topic, Instant time) {
        return admin.reset(NameEscaping.escapeGroup(group), escape(topic), time);
    }
}
