package io.ternmq.node.messaging;

import io.ternmq.admin.WireName;
import io.ternmq.protocol.message.MessageProperties;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.send.JobOutcome;
import io.ternmq.protocol.send.OtherBroker;
import io.ternmq.protocol.send.StoredMessages;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Where the messages of a send are stored.
 *
 * @param receipts in the order of the messages
 * @param jobOutcome null unless the send is a keyed job, which has neither a broker nor receipts
 */
public record Sent(
        String broker, List<Receipt> receipts, @Nullable JobOutcome jobOutcome) {
    public Sent(String broker, List<Receipt> receipts) {
        this(broker, receipts, null);
    }

    public static Sent of(JobOutcome outcome) {
        return new Sent("", List.of(), outcome);
    }

    public JobOutcome requireJobOutcome() {
        return Objects.requireNonNull(jobOutcome);
    }

    /**
     * @param recallHandle recalls a timed message; null for other messages
     * @param otherBroker the shard that has the message, if it is a duplicate of one in another shard
     * @param queueIdWhenDue null unless the message has a delay level, and so its queue and offset are that level's
     */
    public record Receipt(
            String id,
            @WireName("partition") int queueId,
            long offset,
            @Nullable String recallHandle,
            @Nullable String otherBroker,
            boolean isDuplicate,
            @Nullable Integer queueIdWhenDue) {

        public Receipt(String id, int queueId, long offset, @Nullable String recallHandle) {
            this(id, queueId, offset, recallHandle, null, false, null);
        }
    }

    /** Returns the shard that has the receipt's message. */
    public String brokerOf(Receipt receipt) {
        return Objects.requireNonNullElse(receipt.otherBroker(), broker);
    }

    public static Sent of(String broker, StoredMessages stored) {
        JobOutcome outcome = stored.jobOutcome();
        if (outcome != null) {
            return of(outcome);
        }
        MessageRecord record = new MessageRecord();
        List<Receipt> receipts = new ArrayList<>(stored.count());
        String recallHandle = stored.recallHandle(broker);
        for (int i = 0; i < stored.count(); i++) {

            OtherBroker other = stored.otherBroker(i);
            receipts.add(new Receipt(
                    Objects.requireNonNullElse(stored.record(i, record).property(PropertyNames.UNIQUE_KEY), ""),
                    stored.queueId(i),
                    stored.offset(i),
                    recallHandle,
                    other == null ? null : other.name(),
                    stored.isDuplicate(i),
                    queueIdWhenDue(record)));
        }
        return new Sent(broker, receipts);
    }

    private static @Nullable Integer queueIdWhenDue(MessageRecord record) {
        // The length spares most sends the decoding of the name.
        if (record.topicLength() != Names.SCHEDULE_TOPIC.length()
                || !record.topic().equals(Names.SCHEDULE_TOPIC)) {
            return null;
        }
        return (int) MessageProperties.number(record.property(PropertyNames.REAL_QUEUE_ID), 0);
    }
}
