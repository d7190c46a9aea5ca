package io.ternmq.engine;

import io.ternmq.Partition;
import io.ternmq.TopicDescription;
import io.ternmq.admin.ScheduleAdmin;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The admin operations that a network client sends as RocketMQ requests instead of through {@link Engine#serverAdmin},
 * so that they also work with Apache RocketMQ and older TernMQ servers. {@link io.ternmq.Admin} specifies them.
 */
public interface ProtocolAdmin {

    CompletableFuture<List<String>> topics();

    CompletableFuture<Optional<TopicDescription>> topic(String name);

    CompletableFuture<Map<Partition, Integer>> partitionNumbers(String topic);

    CompletableFuture<Void> putTopic(String name, int partitions, Map<String, String> attributes);

    CompletableFuture<Boolean> deleteTopic(String name);

    CompletableFuture<List<String>> groups();

    CompletableFuture<Boolean> deleteGroup(String name);

    CompletableFuture<Void> reset(String group, String topic, Instant time);

    ScheduleAdmin schedules();

    /** Invalidates the cached route of a topic that was changed through another interface. */
    void forgetRoute(String topic);
}
