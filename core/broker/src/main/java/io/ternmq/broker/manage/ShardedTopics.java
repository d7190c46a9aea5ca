package io.ternmq.broker.manage;

import io.ternmq.broker.access.Broker;
import io.ternmq.broker.access.OtherShard;
import io.ternmq.broker.catalog.Catalog;
import io.ternmq.broker.catalog.Topic;
import io.ternmq.broker.catalog.TopicConfig;
import io.ternmq.broker.request.Completion;
import org.jspecify.annotations.Nullable;

/**
 * Makes a topic's route depend on its configuration alone. Clients hash ordering keys over the queues of a route, so a route must not
 * lack a shard that has not yet copied a new topic, or that this node has not opened yet. Thread-safe.
 */
public final class ShardedTopics {
    /** Below the 3 s for which RocketMQ's clients wait for a route. */
    static final long WAIT_MS_MAX = 1_500;

    private static final long POLL_MS = 20;

    private final Broker broker;

    /** @param broker the shard that answers */
    public ShardedTopics(Broker broker) {
        this.broker = broker;
    }

    /** Runs a step later, on the calling thread's event loop. */
    public interface Scheduler {
        /** @param delayMs from now */
        void later(long delayMs, Completion step);
    }

    /**
     * Tells how a shard has a topic, or is about to.
     *
     * @param shard the catalog of any shard
     * @return null when the shard does not have the topic and will not get it
     */
    public @Nullable TopicConfig configIn(Catalog shard, String name) {
        TopicConfig shared = shared(name);
        return shared != null ? shared : config(shard, name);
    }

    /**
     * Delays a route until all shards have the topic as the first one has it, so that clients can use every queue at once. A shard
     * without a leader is not waited for longer than {@value #WAIT_MS_MAX} ms.
     *
     * @param answer runs once; on the calling thread when there is nothing to wait for
     */
    public void whenCopied(String name, Scheduler scheduler, Completion answer) {
        whenCopied(name, scheduler, answer, 0);
    }

    private void whenCopied(String name, Scheduler scheduler, Completion answer, long waitedMs) {
        if (waitedMs >= WAIT_MS_MAX || isCopied(name)) {
            answer.finish();
        } else {
            scheduler.later(POLL_MS, () -> whenCopied(name, scheduler, answer, waitedMs + POLL_MS));
        }
    }

    private boolean isCopied(String name) {
        TopicConfig shared = shared(name);
        return shared == null
                || (shared.equals(config(broker.catalog(), name))
                        && broker.otherShards().stream()
                                .allMatch(shard -> shared.equals(config(shard.catalog(), name))));
    }

    /** @return the first shard's configuration of a topic that {@link CatalogCopy} gives to all shards */
    private @Nullable TopicConfig shared(String name) {
        return Topics.Purpose.of(name) == Topics.Purpose.NORMAL
                ? config(broker.firstShard().map(OtherShard::catalog).orElse(broker.catalog()), name)
                : null;
    }

    private static @Nullable TopicConfig config(Catalog shard, String name) {
        Topic topic = shard.topic(name);
        return topic == null ? null : topic.config();
    }
}
