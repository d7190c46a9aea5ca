package io.ternmq.node.messaging;

import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.send.StoredMessages;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Where the messages of a send are stored.
 *
 * @param receipts in the order of the messages
 */
public record Sent(String broker, List<Receipt> receipts) {
    /** @param recallHandle recalls a timed message; null for other messages */
    public record Receipt(
            String id, int partition, long offset, @Nullable String recallHandle) {}

    public static Sent of(String broker, StoredMessages stored) {
        MessageRecord record = new MessageRecord();
        List<Receipt> receipts = new ArrayList<>(stored.count());
        String recallHandle = stored.recallHandle(broker);
        for (int i = 0; i < stored.count(); i++) {

            receipts.add(new Receipt(
                    Objects.requireNonNullElse(stored.record(i, record).property(PropertyNames.UNIQUE_KEY), ""),
                    stored.queueId(i),
                    stored.offset(i),
                    recallHandle));
        }
        return new Sent(broker, receipts);
    }
}
