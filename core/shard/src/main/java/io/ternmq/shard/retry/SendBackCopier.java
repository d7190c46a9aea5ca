package io.ternmq.shard.retry;

import io.ternmq.protocol.message.MalformedMessageException;
import io.ternmq.protocol.message.MessageProperties;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.OffsetMessageId;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.ResentProperties;
import io.ternmq.protocol.message.SysFlag;
import io.ternmq.protocol.naming.Names;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.catalog.TopicConfig;
import io.ternmq.shard.catalog.TopicTemplate;
import io.ternmq.shard.command.AppendRule;
import io.ternmq.shard.command.EncodedMessage;
import io.ternmq.shard.copy.MessageCopier;
import io.ternmq.shard.delay.DelayLevels;
import io.ternmq.shard.delay.DelayRule;
import io.ternmq.shard.timer.PlaceTimer;
import io.ternmq.shard.timer.TimerKey;
import io.ternmq.shard.timer.TimerRule;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;

/** Copies messages that consumers sent back to the destination chosen by {@link RetryRule}. Not thread-safe. */
public final class SendBackCopier {
    private final MessageCopier copier = new MessageCopier();
    private final Predicate<MessageRecord> isOriginDeleted;

    /** @param isOriginDeleted tests whether the topic that a dead letter comes from was deleted since */
    public SendBackCopier(Predicate<MessageRecord> isOriginDeleted) {
        this.isOriginDeleted = isOriginDeleted;
    }

    /**
     * The consumer's send-back options.
     *
     * @param delayLevel negative to dead-letter immediately, 0 to use the group's policy
     * @param retryMax the retry limit; negative to use the group's
     * @param failure a one-line reason, or empty
     * @param retries the minimum retry count to store in a dead letter. The record's own count may be too low, because
     *     redelivering a leased message does not update its record
     */
    public record Options(int delayLevel, int retryMax, String failure, int retries) {
        /** Longer reasons are truncated. */
        private static final int FAILURE_CHARS_MAX = 300;

        public Options {
            failure = oneLine(failure);
        }

        /** Truncates a reason and replaces control characters, so that it fits into a property. */
        public static String oneLine(String failure) {
            return failure.codePoints()
                    .limit(FAILURE_CHARS_MAX)
                    .map(c -> Character.isISOControl(c) ? ' ' : c)
                    .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                    .toString();
        }

        public Options(int delayLevel, int retryMax) {
            this(delayLevel, retryMax, "", 0);
        }
    }

    /**
     * A copy to append.
     *
     * @param destination the retry or dead-letter topic, which must exist before the append
     * @param topic the topic to append to: {@code destination} or the schedule topic
     * @param message the copy, in its own buffer
     * @param rule the append rule, which redirects a timed copy to the timer topic
     */
    public record Copy(TopicConfig destination, String topic, int queueId, EncodedMessage message, AppendRule rule) {}

    /**
     * Copies a message that a group member failed to process. If the retry properties do not fit into the record, the
     * message is retried without delay and is still dead-lettered after its last attempt.
     */
    public Copy copy(MessageRecord record, GroupConfig group, Options options, long nowMs) {
        RetryRule.Destination decided =
                RetryRule.decide(group, record.reconsumeTimes(), options.delayLevel(), options.retryMax());
        RetryRule.Destination to = decided.isDeadLetter()
                ? new RetryRule.Destination(decided.topic(), 0, Math.max(decided.reconsumeTimes(), options.retries()))
                : decided;
        try {
            return copy(record, group, to, options.failure(), nowMs);
        } catch (MalformedMessageException e) {
            TopicConfig destination =
                    to.isDeadLetter() ? TopicTemplate.deadLetterTopic(group.name()) : TopicTemplate.retryTopic(group);
            EncodedMessage message = copyWithOriginOnly(record, destination.name(), to.reconsumeTimes());
            return new Copy(destination, destination.name(), 0, message, AppendRule.NONE);
        }
    }

    private Copy copy(MessageRecord record, GroupConfig group, RetryRule.Destination to, String failure, long nowMs) {
        Map<String, String> properties = MessageCopier.properties(record);
        setOriginalTopic(record, properties);
        setFailure(record, properties, failure, nowMs);
        if (to.isDeadLetter()) {
            setDeadLetterOrigin(properties);
            TopicConfig destination = TopicTemplate.deadLetterTopic(group.name());
            EncodedMessage message = copy(record, destination.name(), 0, to, properties);
            return new Copy(destination, destination.name(), 0, message, AppendRule.NONE);
        }
        return toRetryTopic(record, group, to, properties, nowMs);
    }

    private Copy toRetryTopic(
            MessageRecord record,
            GroupConfig group,
            RetryRule.Destination to,
            Map<String, String> properties,
            long nowMs) {
        TopicConfig destination = TopicTemplate.retryTopic(group);
        int queueId = ThreadLocalRandom.current().nextInt(group.retryQueues());
        String name = destination.name();
        if (to.delayMs() == 0) {
            return new Copy(destination, name, queueId, copy(record, name, queueId, to, properties), AppendRule.NONE);
        }
        int level = DelayLevels.levelOf(to.delayMs());
        if (level > 0) {
            DelayRule.delay(properties, name, queueId, level);
            int levelQueueId = DelayLevels.queueId(level);
            EncodedMessage message = copy(record, Names.SCHEDULE_TOPIC, levelQueueId, to, properties);
            return new Copy(destination, Names.SCHEDULE_TOPIC, levelQueueId, message, AppendRule.NONE);
        }
        TimerKey key = new TimerKey(name, properties.getOrDefault(PropertyNames.UNIQUE_KEY, ""), nowMs + to.delayMs());
        TimerRule.addDestination(properties, name, queueId, key.dueMs());
        EncodedMessage message = copy(record, Names.TIMER_TOPIC, 0, to, properties);
        return new Copy(destination, name, queueId, message, new PlaceTimer(key));
    }

    /**
     * Copies a lease consumer's failed message to the group's retry topic.
     *
     * @param reconsumeTimes the group's delivery count, including this delivery
     * @param retryMax the retry limit, if higher than the group's
     * @throws MalformedMessageException if the retry properties do not fit into the record
     */
    public Copy retry(
            MessageRecord record, GroupConfig group, int reconsumeTimes, int retryMax, long delayMs, long nowMs) {
        RetryRule.Destination to =
                new RetryRule.Destination(Names.retryTopic(group.name()), Math.max(0, delayMs), reconsumeTimes);
        Map<String, String> properties = MessageCopier.properties(record);
        setOriginalTopic(record, properties);
        if (retryMax > group.retryMax()) {
            properties.put(PropertyNames.MAX_RECONSUME_TIMES, Integer.toString(retryMax));
        }
        return toRetryTopic(record, group, to, properties, nowMs);
    }

    /**
     * Copies a message for the group's dead-letter topic, adding its origin if the properties fit.
     *
     * @param failure the last consumer's reason, or empty
     */
    public EncodedMessage deadLetter(
            MessageRecord record, GroupConfig group, int reconsumeTimes, String failure, long nowMs) {
        Map<String, String> properties = MessageCopier.properties(record);
        if (!failure.isBlank()) {
            setFailure(record, properties, failure, nowMs);
        }
        setOriginalTopic(record, properties);
        setDeadLetterOrigin(properties);
        String topic = Names.deadLetterTopic(group.name());
        return fits(record, properties)
                ? copier.copy(record, new MessageCopier.Changes(topic, 0, reconsumeTimes, properties))
                : copyWithOriginOnly(record, topic, reconsumeTimes);
    }

    /**
     * Copies a message whose properties leave no room for those of a retry. The copy names its original topic if that
     * fits, and otherwise none: a producer's value would decide who may read the copy, and where it is redriven to.
     */
    private EncodedMessage copyWithOriginOnly(MessageRecord record, String topic, int reconsumeTimes) {
        byte[] kept = new byte[record.propertiesLength()];
        record.buffer().getBytes(record.propertiesIndex(), kept);
        if (!Names.isGroupTopic(record.topic())) {
            kept = MessageProperties.without(kept, PropertyNames.RETRY_TOPIC, PropertyNames.DEAD_LETTER_ORIGIN_TOPIC);
            byte[] origin = MessageProperties.format(Map.of(PropertyNames.RETRY_TOPIC, record.topic()));
            if (origin.length + kept.length <= record.propertiesBytesMax()) {
                kept = ByteBuffer.allocate(origin.length + kept.length)
                        .put(origin)
                        .put(kept)
                        .array();
            }
        }
        return copier.copy(
                record, new MessageCopier.Changes(topic, 0, reconsumeTimes, MessageCopier.properties(record)), kept);
    }

    private static boolean fits(MessageRecord record, Map<String, String> properties) {
        return MessageProperties.format(properties).length <= record.propertiesBytesMax();
    }

    private void setOriginalTopic(MessageRecord record, Map<String, String> properties) {
        if (!Names.isRetryTopic(record.topic())) {
            // The property decides who receives the copy, so a producer's value must not survive. For a group that
            // consumes a dead-letter topic, that topic is the original one.
            properties.put(PropertyNames.RETRY_TOPIC, record.topic());
        } else {
            properties.putIfAbsent(PropertyNames.RETRY_TOPIC, record.topic());
        }
        properties.putIfAbsent(
                PropertyNames.ORIGIN_MESSAGE_ID, OffsetMessageId.of(record).encode());
        if (!Names.isGroupTopic(record.topic()) && (record.sysFlag() & SysFlag.ORDERED_BY_KEY) != 0) {
            properties.put(PropertyNames.ORIGIN_QUEUE_ID, Integer.toString(record.queueId()));
        }
        properties.remove(PropertyNames.DELAY_LEVEL);
        properties.remove(PropertyNames.ORIGIN_DELETED);
        if (ResentProperties.deadLetterSource(properties::get) != null && isOriginDeleted.test(record)) {
            properties.put(PropertyNames.ORIGIN_DELETED, "true"); // the copy's position no longer shows it
        }
    }

    private static void setFailure(MessageRecord record, Map<String, String> properties, String failure, long nowMs) {
        properties.remove(PropertyNames.FAILURE);
        properties.remove(PropertyNames.FAILURE_MS);
        if (!failure.isBlank()) {
            properties.put(PropertyNames.FAILURE, failure);
            properties.put(PropertyNames.FAILURE_MS, Long.toString(nowMs));
            if (!fits(record, properties)) {
                properties.remove(PropertyNames.FAILURE);
            }
        }
    }

    private EncodedMessage copy(
            MessageRecord record, String topic, int queueId, RetryRule.Destination to, Map<String, String> properties) {
        return copier.copy(record, new MessageCopier.Changes(topic, queueId, to.reconsumeTimes(), properties));
    }

    private static void setDeadLetterOrigin(Map<String, String> properties) {
        // A dead letter that fails in a consumer of its dead-letter topic still comes from its first topic.
        if (ResentProperties.deadLetterSource(properties::get) == null
                || !properties.containsKey(PropertyNames.DEAD_LETTER_ORIGIN_TOPIC)) {
            copyProperty(properties, PropertyNames.RETRY_TOPIC, PropertyNames.DEAD_LETTER_ORIGIN_TOPIC);
        }
        copyProperty(properties, PropertyNames.ORIGIN_MESSAGE_ID, PropertyNames.DEAD_LETTER_ORIGIN_MESSAGE_ID);
    }

    private static void copyProperty(Map<String, String> properties, String from, String to) {
        String value = properties.get(from);
        if (value != null) {
            properties.put(to, value);
        }
    }
}
