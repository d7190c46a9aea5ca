package io.ternmq.engine;

import io.ternmq.Health;
import io.ternmq.TopicDescription;
import io.ternmq.UnsupportedException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The asynchronous counterpart of {@link io.ternmq.Admin}. Lists of names are sorted. */
public interface EngineAdmin {

    CompletableFuture<List<String>> topics();

    /** Describes a topic; empty if it does not exist. */
    CompletableFuture<Optional<TopicDescription>> topic(String name);

    /**
     * Creates or updates a topic.
     *
     * @param attributes the attributes to change; an empty value removes one
     */
    CompletableFuture<Void> putTopic(String name, int partitions, Map<String, String> attributes);

    /** Deletes a topic. Completes with false if it did not exist. */
    CompletableFuture<Boolean> deleteTopic(String name);

    CompletableFuture<List<String>> groups();

    /** Deletes a group. Completes with false if it did not exist. */
    CompletableFuture<Boolean> deleteGroup(String name);

    /** Returns the health status and its reasons. A failed future means that the instance is down. */
    CompletableFuture<Health> health();

    /**
     * Reads or changes schedules, each encoded as a string map.
     *
     * @param action list, get, put, delete, pause, resume or run
     * @param name the schedule; empty for all
     * @param fields the definition, for put
     * @return the schedules after the action
     */
    default CompletableFuture<List<Map<String, String>>> schedules(
            String action, String name, Map<String, String> fields) {
        return CompletableFuture.failedFuture(
                new UnsupportedException("schedules (expected: an embedded queue, or one on a TernMQ server)"));
    }

    /** Resets a group's offsets to the first message stored at or after the given time. */
    CompletableFuture<Void> reset(String group, String topic, Instant time);
}
