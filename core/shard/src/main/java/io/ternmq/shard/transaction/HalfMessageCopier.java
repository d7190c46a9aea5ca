package io.ternmq.shard.transaction;

import io.ternmq.log.LogReader;
import io.ternmq.log.LogReader.ReadStatus;
import io.ternmq.log.ReadScratch;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.MessageRecordPlaceholders;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.naming.Names;
import io.ternmq.shard.catalog.Destination;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.EncodedMessage;
import io.ternmq.shard.command.WaitingCharges;
import io.ternmq.shard.copy.DueDelivery;
import io.ternmq.shard.copy.ForwardQueues;
import io.ternmq.shard.copy.MessageCopier;
import io.ternmq.shard.record.HalfMessage;
import io.ternmq.shard.state.ShardState;
import java.util.Map;
import java.util.function.Function;
import java.util.function.IntSupplier;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Reads half messages and creates copies of them: to deliver after a commit, to keep for operators after the last
 * check, to save from retention, or to send in a transaction check. Not thread-safe.
 */
public final class HalfMessageCopier {
    private final LogReader reader;
    private final IntSupplier queueNo;
    private final ReadScratch scratch;
    private final MessageRecord record = new MessageRecord();
    private final MessageCopier copier = new MessageCopier();
    private boolean unreadable;

    /**
     * A copy and its destination.
     *
     * @param topic empty if the half message names none
     * @param queueId -1 if the half message names none
     * @param forwardTo the shard for whose forward queue the copy is made; -1 if it stays in this shard
     * @param message the copy, in its own buffer
     */
    record Copy(String topic, int queueId, int forwardTo, EncodedMessage message) {}

    /**
     * The content of a transaction check.
     *
     * @param message the whole record
     * @param preparedBy the client id of the original producer; empty if unknown
     */
    public record CheckRequest(MessageRecord message, String preparedBy) {
        /** Returns exactly the record's bytes. Do not modify the array. */
        public byte[] bytes() {
            return message.buffer().byteArray();
        }
    }

    /** @param scratch the read buffer, owned by the caller */
    public HalfMessageCopier(LogReader reader, ReadScratch scratch) {
        this(reader, () -> -1, scratch);
    }

    /** @param queueNo supplies the half message queue's number, which speeds up reads; -1 while unknown */
    HalfMessageCopier(LogReader reader, IntSupplier queueNo, ReadScratch scratch) {
        this.reader = reader;
        this.queueNo = queueNo;
        this.scratch = scratch;
    }

    /**
     * Returns the message for a transaction check, with its real topic and original id, or null if it is unreadable.
     */
    public @Nullable CheckRequest checkRequest(HalfMessage half) {
        return read(half, source -> {
            Map<String, String> properties = MessageCopier.properties(source);
            MessageCopier.Changes destination = destination(source, properties, null);
            properties.remove(PropertyNames.REAL_TOPIC);
            properties.remove(PropertyNames.REAL_QUEUE_ID);
            properties.remove(PropertyNames.PAYER);
            String preparedBy = properties.remove(PropertyNames.PREPARED_BY);
            properties.put(PropertyNames.TRANSACTION_CHECK_TIMES, Integer.toString(half.checks()));
            EncodedMessage copy = copier.copyWithFallback(source, destination);
            byte[] bytes = new byte[copy.length()];
            copy.buffer().getBytes(copy.index(), bytes);
            MessageRecordPlaceholders.fill(
                    new UnsafeBuffer(bytes), 0, half.offset(), half.id(), source.storeTimestamp());
            return new CheckRequest(
                    new MessageRecord().wrap(new UnsafeBuffer(bytes), 0, bytes.length),
                    preparedBy == null ? "" : preparedBy);
        });
    }

    /** Returns the destination topic, or null if the message is unreadable. */
    @Nullable
    String topic(HalfMessage half) {
        return read(half, DueDelivery::topicOf);
    }

    /** Tells the quotas that the message waits no longer. */
    void release(HalfMessage half, boolean isDelivered, Decision decision) {
        WaitingCharges charges = decision.charges();
        if (charges.isNeeded()) {
            var _ = read(half, source -> {
                if (isDelivered) {
                    charges.delivered(source);
                } else {
                    charges.removed(source);
                }
                return true;
            });
        }
    }

    /** Returns the committed copy, or null if the message is unreadable. */
    @Nullable
    Copy committed(HalfMessage half, ShardState state) {
        return read(half, source -> {
            Map<String, String> properties = MessageCopier.properties(source);
            Topic topic = state.topics().get(DueDelivery.topicOf(source));
            MessageCopier.Changes destination = destination(source, properties, topic);
            int shard = ForwardQueues.destination(properties, topic);
            HalfRule.commit(properties);
            MessageCopier.Changes changes =
                    shard < 0 ? destination : ForwardQueues.toShard(shard, destination.topic(), source, properties);
            return new Copy(
                    destination.topic(), destination.queueId(), shard, copier.commit(source, changes, half.id()));
        });
    }

    /** Returns the copy for operators, with all properties, or null if the message is unreadable. */
    @Nullable
    EncodedMessage discarded(HalfMessage half) {
        return as(Names.DISCARDED_HALF_TOPIC, half);
    }

    /**
     * Returns a copy to append at the end of the log so that the half message survives retention, or null if the
     * message is unreadable.
     */
    @Nullable
    EncodedMessage relocated(HalfMessage half) {
        return as(Names.HALF_TOPIC, half);
    }

    private @Nullable EncodedMessage as(String topic, HalfMessage half) {
        return read(half, source -> {
            Map<String, String> properties = MessageCopier.properties(source);
            if (!topic.equals(Names.HALF_TOPIC)) {
                properties.remove(PropertyNames.PAYER);
            }
            return copier.copyWithFallback(
                    source, new MessageCopier.Changes(topic, 0, source.reconsumeTimes(), properties));
        });
    }

    /** Returns the destination. The result shares the properties map. */
    private static MessageCopier.Changes destination(
            MessageRecord source, Map<String, String> properties, @Nullable Topic current) {
        String topic = properties.getOrDefault(PropertyNames.REAL_TOPIC, "");
        return new MessageCopier.Changes(
                topic, Destination.queueId(properties, current), source.reconsumeTimes(), properties);
    }

    /** Returns whether the last read hit an I/O error, in which case the message may still exist. */
    boolean isUnreadable() {
        return unreadable;
    }

    private <T> @Nullable T read(HalfMessage half, Function<MessageRecord, T> use) {
        Found<T> found = new Found<>();
        ReadStatus status = reader.tryReadAt(
                queueNo.getAsInt(),
                half.position(),
                (buffer, index, length, offset) -> {
                    found.result = use.apply(record.wrap(buffer, index, length));
                    return true;
                },
                scratch);
        unreadable = status == ReadStatus.UNREADABLE;
        return found.result;
    }

    private static final class Found<T> {
        private @Nullable T result;
    }
}
