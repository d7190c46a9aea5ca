package io.ternmq.shard.copy;

import io.ternmq.log.LogFailedException;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.naming.Names;
import io.ternmq.shard.catalog.Permission;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.catalog.TopicConfig;
import io.ternmq.shard.command.Decision;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/**
 * Moves due messages that cannot be delivered to a separate topic, where operators can inspect them, so that they do
 * not block other messages. A command that fails on a message writes nothing. When the command runs again, it moves
 * that message instead of delivering it. Shard thread only.
 */
public final class UndeliveredMessages {
    /**
     * The maximum number of failed messages that are remembered. It is larger than the number of messages on which the
     * commands currently being retried can have failed.
     */
    private static final int TRACKED_FAILURES_MAX = 4_096;

    private static final TopicConfig TOPIC =
            new TopicConfig(Names.UNDELIVERED_TOPIC, 1, 1, Permission.READ, false, Map.of());

    private final Listener listener;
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

    @FunctionalInterface
    public interface Listener {
        /**
         * Called on the shard thread; must return quickly.
         *
         * @param topic the destination topic
         * @param isKept false if copying failed too; the message then stays in place until retention deletes it
         */
        void undelivered(String topic, boolean isKept);
    }

    public UndeliveredMessages(Listener listener) {
        this.listener = listener;
    }

    /**
     * Delivers a message, or sets it aside if delivery failed before.
     *
     * @param record the message at the given queue and offset
     * @param delivery appends the message to its destination; exceptions propagate to the caller
     */
    public void deliver(MessageRecord record, int queueNo, long offset, Decision decision, Runnable delivery) {
        int failedBefore = failures.isEmpty() ? 0 : failures.getOrDefault(new Location(queueNo, offset), 0);
        try {
            switch (failedBefore) {
                case 0 -> delivery.run();
                case 1 -> setAside(record, decision);
                default -> listener.undelivered(topicOf(record), false);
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

    private void setAside(MessageRecord record, Decision decision) {
        Topic topic = decision.state().topics().get(TOPIC.name());
        if (topic == null) {
            decision.state().topics().decidePut(TOPIC).ifPresent(decision::append);
            topic = Objects.requireNonNull(decision.state().topics().get(TOPIC.name()));
        }
        MessageCopier.Changes changes =
                new MessageCopier.Changes(TOPIC.name(), 0, record.reconsumeTimes(), MessageCopier.properties(record));
        decision.append(copier.copyWithFallback(record, changes), topic.queueNo(0));
        listener.undelivered(topicOf(record), true);
    }

    private static String topicOf(MessageRecord record) {
        return Objects.requireNonNullElse(record.property(PropertyNames.REAL_TOPIC), "");
    }
}
