package io.ternmq.shard.copy;

import io.ternmq.admin.common.DiscardReason;
import io.ternmq.log.fault.LogFailedException;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.OrderingKey;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.naming.Names;
import io.ternmq.shard.catalog.Destination;
import io.ternmq.shard.catalog.Permission;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.catalog.TopicConfig;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.DeletedTopics;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.ObjIntConsumer;

/**
 * Copies due timed and delay-level messages to their destination queues. A message that cannot be delivered goes to a
 * separate topic, where operators can inspect it, so that it does not block other messages. A command that fails on a
 * message writes nothing. When the command runs again, it sets that message aside instead of delivering it. Shard
 * thread only.
 */
public final class DueDelivery {
    /**
     * The maximum number of failed messages that are remembered. It is more than can have failed in the commands that
     * are currently being retried.
     */
    private static final int TRACKED_FAILURES_MAX = 4_096;

    private static final TopicConfig TOPIC =
            new TopicConfig(Names.UNDELIVERED_TOPIC, 1, 1, Permission.READ, false, Map.of());

    private final ObjIntConsumer<String> dropped;
    private final BiConsumer<String, Boolean> undelivered;
    private final MessageCopier copier = new MessageCopier();
    private final Map<Location, Integer> failures = new LinkedHashMap<>() {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Location, Integer> eldest) {
            return size() > TRACKED_FAILURES_MAX;
        }
    };
    private boolean failed;

    private record Location(int queueNo, long offset) {}

    /**
     * @param dropped receives the topic and queue id of a message whose destination no longer exists
     * @param undelivered receives the topic of a message that is set aside, and whether that succeeded; if not, the
     *     message stays in place until retention deletes it
     */
    public DueDelivery(ObjIntConsumer<String> dropped, BiConsumer<String, Boolean> undelivered) {
        this.dropped = dropped;
        this.undelivered = undelivered;
    }

    /** Delivers the message at the given queue and offset, or sets it aside if its delivery failed before. */
    public void deliver(MessageRecord record, int queueNo, long offset, Decision decision) {
        attempt(record, queueNo, offset, decision, () -> copyToDestination(record, decision));
    }

    /** Like {@link #deliver}, but runs the given step to append the message. Exceptions propagate to the caller. */
    public void attempt(MessageRecord record, int queueNo, long offset, Decision decision, Runnable step) {
        int failedBefore = failures.isEmpty() ? 0 : failures.getOrDefault(new Location(queueNo, offset), 0);
        try {
            switch (failedBefore) {
                case 0 -> step.run();
                case 1 -> setAside(record, decision);
                default -> undelivered.accept(topicOf(record), false);
            }
            if (failedBefore > 0) {
                decision.discarded(DiscardReason.UNDELIVERABLE, 1);
            }
        } catch (LogFailedException | UncheckedIOException e) {
            throw e; // not caused by the message
        } catch (RuntimeException e) {
            failures.put(new Location(queueNo, offset), failedBefore + 1);
            failed = true;
            throw e;
        }
    }

    /**
     * Returns whether a delivery has failed since the last call. If so, running the command again will make progress,
     * because the failed message is then set aside.
     */
    public boolean getAndClearFailed() {
        boolean hasFailed = failed;
        failed = false;
        return hasFailed;
    }

    private void copyToDestination(MessageRecord record, Decision decision) {
        Map<String, String> properties = MessageCopier.properties(record);
        String topicName = properties.getOrDefault(PropertyNames.REAL_TOPIC, "");
        Topic topic = decision.state().topics().get(topicName);
        int queueId = Destination.queueId(properties, topic);
        int shard = ForwardQueues.destination(properties, topic);
        properties.remove(PropertyNames.REAL_QUEUE_ID);
        boolean hasPayer = properties.remove(PropertyNames.PAYER) != null;
        OrderingKey.markJob(properties);
        if (topic == null
                || (shard < 0 && !topic.hasQueue(queueId))
                || DeletedTopics.of(decision.state()).contains(record)) {
            dropped.accept(topicName, queueId);
            decision.discarded(DiscardReason.TOPIC_DELETED, 1);
            return;
        }
        if (hasPayer) {
            decision.charges().delivered(record);
        }
        if (shard >= 0) {
            decision.append(
                    copier.copyWithFallback(record, ForwardQueues.toShard(shard, topicName, record, properties)),
                    ForwardQueues.ensureQueue(decision, shard));
            return;
        }
        // The delay level or due time stays in the properties, so that consumers can see it.
        properties.remove(PropertyNames.REAL_TOPIC);
        var changes = new MessageCopier.Changes(topicName, queueId, record.reconsumeTimes(), properties);
        decision.append(copier.copyWithFallback(record, changes), topic.queueNo(queueId));
    }

    private void setAside(MessageRecord record, Decision decision) {
        Topic topic = decision.ensureTopic(TOPIC);
        Map<String, String> properties = MessageCopier.properties(record);
        properties.remove(PropertyNames.PAYER);
        decision.charges().removed(record);
        var changes = new MessageCopier.Changes(TOPIC.name(), 0, record.reconsumeTimes(), properties);
        decision.append(copier.copyWithFallback(record, changes), topic.queueNo(0));
        undelivered.accept(topicOf(record), true);
    }

    public static String topicOf(MessageRecord record) {
        return Objects.requireNonNullElse(record.property(PropertyNames.REAL_TOPIC), "");
    }
}
