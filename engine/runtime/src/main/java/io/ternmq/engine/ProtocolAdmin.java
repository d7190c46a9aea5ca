package io.ternmq.engine;

import io.ternmq.TopicDescription;
import io.ternmq.admin.ScheduleAdmin;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The operations that a network client sends as RocketMQ's requests instead of through {@link Engine#serverAdmin}, so
 * that they also work with Apache RocketMQ and with earlier TernMQ servers. They mean what {@link io.ternmq.Admin} says.
 */
public interface ProtocolAdmin {

    CompletableFuture<List<String>> topics();

    CompletableFuture<Optional<TopicDescription>> topic(String name);

    CompletableFuture<Void> putTopic(String name, int partitions, Map<String, String> attributes);

    CompletableFuture<Boolean> deleteTopic(String name);

    CompletableFuture<List<String>> groups();

    CompletableFuture<Boolean> deleteGroup(String name);

    CompletableFuture<Void> reset(String group, String topic, Instant time);

    ScheduleAdmin schedules();

    /** Makes this client notice at once that a topic has been changed in another way. */
    void forgetRoute(String topic);
}
