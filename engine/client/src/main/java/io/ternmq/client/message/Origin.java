package io.ternmq.client.message;

import io.ternmq.engine.StoredFields;
import io.ternmq.engine.StoredMessage;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.message.OffsetMessageId;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.PropertyScanner;
import java.util.Map;
import java.util.Optional;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The data needed to reply to a received message or send it back.
 *
 * @param topic the record's topic, which may be a retry topic
 * @param storeHost null for a reply, which is not stored
 * @param position the position of its offset id, by which the broker finds it
 * @param reserved the system properties, hidden from applications
 * @param isPacked whether the body is still compressed, because it is corrupt or its codec is not on the class path
 */
public record Origin(
        String broker,
        String topic,
        int queueId,
        @Nullable HostAddress storeHost,
        long position,
        Map<String, String> reserved,
        boolean isPacked,
        int flag)
        implements StoredFields {

    /** @param message read by this engine */
    public static Origin of(StoredMessage message) {
        return (Origin) message.origin();
    }

    /** Returns where a server has stored a message; empty for a message of another engine. */
    public static Optional<Origin> find(StoredMessage message) {
        return message.origin() instanceof Origin origin ? Optional.of(origin) : Optional.empty();
    }

    /** Returns the id that encodes the log position; empty for a reply. */
    public String offsetId() {
        return storeHost == null ? "" : new OffsetMessageId(storeHost, position).encode();
    }

    /** Returns {@link #topic} of a received message, without decoding its properties. */
    public static String topicOf(StoredMessage message) {
        if (message.decoder() instanceof RecordBatchReader.SharedDetails shared) {
            return shared.base().topic();
        }
        if (message.decoder() instanceof RecordBatchReader.IdDetails onlyId) {
            return onlyId.base().topic();
        }
        return message.decoder() instanceof EncodedDetails encoded
                ? encoded.topic()
                : Origin.of(message).topic();
    }

    /**
     * Returns the receipt handle that a broker wrote into a retried message's record, or null. A retried message is
     * never sent as a delta.
     */
    public static @Nullable String receiptHandleOf(StoredMessage message) {
        String value = null;
        if (message.decoder() instanceof EncodedDetails encoded) {
            byte[] properties = encoded.properties();
            PropertyScanner scanner = new PropertyScanner().wrap(new UnsafeBuffer(properties), 0, properties.length);
            while (scanner.next()) {
                // if the property is repeated, its last value wins
                value = scanner.nameIs(PropertyNames.POP_CHECK) ? scanner.value() : value;
            }
        }
        return value;
    }
}
