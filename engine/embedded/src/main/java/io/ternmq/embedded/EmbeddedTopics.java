package io.ternmq.embedded;

import io.ternmq.InvalidRequestException;
import io.ternmq.Partition;
import io.ternmq.protocol.naming.Names;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.catalog.Permission;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.catalog.TopicConfig;
import io.ternmq.shard.command.StateCommands;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Looks up topics and groups, creating them on first use. Thread-safe. */
final class EmbeddedTopics {

    static final String BROKER = "embedded";

    private static final int CACHED_MAX = 10_000;

    private final EmbeddedShardAccess access;
    private final int partitions;
    private final Executor creationExecutor;
    private final ConcurrentHashMap<Topic, CompletableFuture<List<Partition>>> writable = new ConcurrentHashMap<>();

    /**
     * @param partitions the partition count of auto-created topics
     * @param creationExecutor runs the continuations that follow the creation of a topic or group. They may be
     *     application code, which must not run on the shard thread
     */
    EmbeddedTopics(EmbeddedShardAccess access, int partitions, Executor creationExecutor) {
        this.access = access;
        this.partitions = partitions;
        this.creationExecutor = creationExecutor;
    }

    @Nullable
    Topic find(String name) {
        return access.shard().catalog().topic(name);
    }

    CompletableFuture<List<Partition>> writable(String name) {
        Topic topic = find(name);
        return topic == null ? getOrCreate(name).thenCompose(this::writable) : writable(topic);
    }

    private CompletableFuture<List<Partition>> writable(Topic topic) {
        CompletableFuture<List<Partition>> existing = writable.get(topic);
        if (existing != null) {
            return existing;
        }
        if (Names.isWrittenByBroker(topic.name())
                || !Permission.isWritable(topic.config().permission())) {
            return CompletableFuture.failedFuture(
                    new InvalidRequestException("topic: '" + topic.name() + "' (expected: a writable topic)"));
        }
        if (writable.size() >= CACHED_MAX) {
            writable.clear();
        }
        CompletableFuture<List<Partition>> found = CompletableFuture.completedFuture(
                partitions(topic, topic.config().writeQueues()));
        writable.put(topic, found);
        return found;
    }

    List<Partition> readable(String name) {
        Topic topic = find(name);
        return topic == null || !Permission.isReadable(topic.config().permission())
                ? List.of()
                : partitions(topic, topic.queueCount());
    }

    static List<Partition> partitions(Topic topic, int count) {
        return IntStream.range(0, count)
                .mapToObj(id -> new Partition(topic.name(), BROKER, id))
                .toList();
    }

    CompletableFuture<Topic> getOrCreate(String name) {
        Topic existing = find(name);
        if (existing != null) {
            return CompletableFuture.completedFuture(existing);
        }
        try {
            if (Names.isWrittenByBroker(name)) {
                throw new IllegalArgumentException("topic: '" + name + "' (expected: a topic that is not internal)");
            }
            TopicConfig config = TopicConfig.of(name, partitions);
            return access.<Topic>request(outcome -> StateCommands.putTopicIfAbsent(config, outcome))
                    .whenCompleteAsync((topic, failure) -> {}, creationExecutor);
        } catch (IllegalArgumentException e) {
            return CompletableFuture.failedFuture(new InvalidRequestException(String.valueOf(e.getMessage()), e));
        }
    }

    CompletableFuture<GroupConfig> getOrCreateGroup(String name) {
        GroupConfig existing = access.shard().catalog().group(name);
        if (existing != null) {
            return CompletableFuture.completedFuture(existing);
        }
        try {
            GroupConfig config = GroupConfig.of(name);
            return access.<GroupConfig>request(outcome -> StateCommands.putGroupIfAbsent(config, outcome))
                    .whenCompleteAsync((group, failure) -> {}, creationExecutor);
        } catch (IllegalArgumentException e) {
            return CompletableFuture.failedFuture(new InvalidRequestException(String.valueOf(e.getMessage()), e));
        }
    }
}
