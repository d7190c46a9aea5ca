package io.ternmq.engine;

import io.ternmq.MessageHeader;
import io.ternmq.Partition;
import io.ternmq.admin.MessageKeys;
import io.ternmq.admin.MessageView;
import io.ternmq.admin.TraceParent;
import io.ternmq.protocol.message.MessageExpiry;
import io.ternmq.protocol.message.OrderingKey;
import io.ternmq.protocol.message.PropertyNames;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A message as read from an engine. Immutable. */
public final class StoredMessage {
    private static final int KEYS_SHOWN = 100;
    private static final byte[] NO_BYTES = {};
    private static final Pattern CONTROL = Pattern.compile("\\p{Cntrl}");

    private final Partition partition;
    private final Partition storedPartition;
    private final long offset;
    private final byte[] body;
    private final int attempt;
    private final Instant sentAt;
    private final Instant storedAt;
    private final Supplier<Details> decoder;

    /** Not volatile: the fields of Details are final, and racing threads would decode equal values. */
    private @Nullable Details details;

    /**
     * The parts of a message that an engine may decode on first use.
     *
     * @param properties the user properties, without system properties
     * @param origin engine-specific data needed to reply or send the message back
     */
    public record Details(String id, SenderHeaders headers, Map<String, String> properties, StoredFields origin)
            implements Supplier<Details> {
        @Override
        public Details get() {
            return this;
        }
    }

    /** A decoder of the details that can decode the ordering key alone. */
    public interface OrderingKeyDecoder {
        /** Returns the empty string for a message without one. */
        String orderingKey();

        /** Returns the id if the message is known to have no other property; otherwise null. */
        default @Nullable String onlyId() {
            return null;
        }

        /** Returns the flags of the message's record. */
        default int sysFlag() {
            return 0;
        }

        /** Returns the encoded properties, without a copy; none if the decoder shares those of another message. */
        default byte[] properties() {
            return NO_BYTES;
        }
    }

    public StoredMessage(
            Partition partition,
            long offset,
            String id,
            byte[] body,
            SenderHeaders headers,
            Map<String, String> properties,
            int attempt,
            Instant sentAt,
            Instant storedAt,
            StoredFields origin) {
        this(partition, offset, body, attempt, sentAt, storedAt, new Details(id, headers, properties, origin));
    }

    /** @param decoder must not fail; may be called more than once, on any thread */
    public StoredMessage(
            Partition partition,
            long offset,
            byte[] body,
            int attempt,
            Instant sentAt,
            Instant storedAt,
            Supplier<Details> decoder) {
        this.partition = partition;
        this.storedPartition = partition;
        this.offset = offset;
        this.body = body;
        this.attempt = attempt;
        this.sentAt = sentAt;
        this.storedAt = storedAt;
        this.decoder = decoder;
    }

    private StoredMessage(StoredMessage other, Partition partition, int attempt) {
        this.partition = partition;
        this.storedPartition = other.storedPartition;
        this.offset = other.offset;
        this.body = other.body;
        this.attempt = attempt;
        this.sentAt = other.sentAt;
        this.storedAt = other.storedAt;
        this.decoder = other.decoder;
        this.details = other.details;
    }

    public StoredMessage withAttempt(int newAttempt) {
        return new StoredMessage(this, partition, newAttempt);
    }

    /** Returns this message under another spelling of its topic's name. */
    public StoredMessage shownIn(Partition shown) {
        return shown.equals(partition) ? this : new StoredMessage(this, shown, attempt);
    }

    /** Returns this message under the name that its engine uses. */
    public StoredMessage asStored() {
        return shownIn(storedPartition);
    }

    /**
     * Returns the decoder of the details, from which the engine can read single values without decoding all of them.
     */
    public Supplier<Details> decoder() {
        return decoder;
    }

    private Details details() {
        Details decoded = details;
        if (decoded == null) {
            decoded = decoder.get();
            details = decoded;
        }
        return decoded;
    }

    /** Returns the partition; for a retry, the original one. */
    public Partition partition() {
        return partition;
    }

    public long offset() {
        return offset;
    }

    public String id() {
        return details().id();
    }

    /** Estimates the size of the body, keys and headers for memory budgets, without decoding them. */
    public long contentBytes() {
        if (decoder instanceof OrderingKeyDecoder encoded) {
            return (long) body.length + encoded.properties().length;
        }
        Map<String, String> reserved = reserved();
        return body.length + length(reserved, Map.of()) + length(properties(), reserved);
    }

    private static long length(Map<String, String> properties, Map<String, String> counted) {
        long chars = 0;
        for (Map.Entry<String, String> property : properties.entrySet()) {
            if (!counted.containsKey(property.getKey())) {
                chars += (long) property.getKey().length() + property.getValue().length();
            }
        }
        return chars;
    }

    /** Returns the uncompressed body, without a copy. */
    public byte[] body() {
        return body;
    }

    public SenderHeaders headers() {
        return details().headers();
    }

    /** Returns the ordering key, or the empty string. It is cheaper than {@link #headers}. */
    public String orderingKey() {
        if (decoder instanceof OrderingKeyDecoder keys) {
            return keys.orderingKey();
        }
        return headers().orderingGroup().orElseGet(() -> OrderingKey.of(reserved()));
    }

    /** Returns the expiry time in epoch milliseconds, or {@link MessageExpiry#NEVER}, for which nothing is decoded. */
    public long expiresAtMs() {
        return decoder instanceof OrderingKeyDecoder encoded && !MessageExpiry.isSet(encoded.sysFlag())
                ? MessageExpiry.NEVER
                : MessageExpiry.expiresAtMs(reserved().get(PropertyNames.EXPIRES_AT_MS));
    }

    /** See {@link MessageExpiry#hasExpired}. The clock is read only for a message that has an expiry time. */
    public boolean hasExpired(String subscribedTopic, InstantSource clock) {
        long expiresAtMs = expiresAtMs();
        return expiresAtMs != MessageExpiry.NEVER
                && MessageExpiry.hasExpired(expiresAtMs, subscribedTopic, clock.millis());
    }

    public Map<String, String> properties() {
        return details().properties();
    }

    /**
     * Returns the form that the command line and REST show. The parameters are the fields of {@link MessageView} that
     * depend on the engine.
     */
    public MessageView view(
            String id, String offsetId, String topic, int queueId, int partitionNumber, Map<String, String> shown) {
        return new MessageView(
                id,
                offsetId,
                topic,
                queueId,
                offset,
                shown.get(PropertyNames.KEYS),
                shown.get(PropertyNames.TAGS),
                sentAt,
                storedAt,
                "",
                attempt - 1,
                shown,
                body.length,
                body,
                false,
                null,
                partitionNumber);
    }

    /** Returns the group's delivery attempt, starting at 1. */
    public int attempt() {
        return attempt;
    }

    /** Returns the creation time, by the sender's clock. */
    public Instant sentAt() {
        return sentAt;
    }

    public Instant storedAt() {
        return storedAt;
    }

    /** Returns the system properties. The map may also hold the user properties. */
    public Map<String, String> reserved() {
        return origin().reserved();
    }

    /** Returns the key if it is not text. */
    public Optional<byte[]> binaryKey() {
        return BinaryProperties.key(reserved());
    }

    /** Returns whether {@link #properties} lacks headers that are binary, repeated or large. */
    public boolean hasBinaryHeaders() {
        return BinaryProperties.hasHeaders(reserved());
    }

    /** Returns the application's headers in order, including its text properties. */
    public List<MessageHeader> userHeaders() {
        return BinaryProperties.headers(reserved(), properties());
    }

    public boolean isBodyNull() {
        return BinaryProperties.isBodyNull(body, reserved());
    }

    /** Returns RocketMQ's application-defined flag. */
    public int flag() {
        return origin().flag();
    }

    /** See {@link StoredFields#isPacked}. */
    public boolean isPacked() {
        return origin().isPacked();
    }

    /** Returns what the engine needs to reply to the message or to send it back. Only that engine may call it. */
    public StoredFields origin() {
        return details().origin();
    }

    /** The standard headers set by the sender. */
    public record SenderHeaders(
            List<String> keys,
            Optional<String> tag,
            Optional<String> orderingGroup,
            Optional<String> lane,
            int priority) {

        /** Reads the headers from properties under their wire names. */
        public static SenderHeaders of(Map<String, String> properties) {
            return new SenderHeaders(
                    MessageKeys.split(properties.get(PropertyNames.KEYS)),
                    Optional.ofNullable(properties.get(PropertyNames.TAGS)),
                    Optional.ofNullable(properties.get(PropertyNames.SHARDING_KEY)),
                    Optional.ofNullable(properties.get(PropertyNames.LANE)),
                    parsePriority(properties.get(PropertyNames.PRIORITY)));
        }

        private static int parsePriority(@Nullable String text) {
            try {
                return text == null ? 0 : Math.max(0, Integer.parseInt(text));
            } catch (NumberFormatException notANumber) {
                return 0;
            }
        }
    }

    /** Returns the id, topic, keys and trace id for logging, always on one line. */
    @Override
    public String toString() {
        String keys = headers().keys().isEmpty() ? "" : ", keys " + headers().keys();
        String shown = keys.length() > KEYS_SHOWN ? keys.substring(0, KEYS_SHOWN) + "…" : keys;
        String trace = TraceParent.of(properties())
                .map(parent -> ", trace " + parent.traceId())
                .orElse("");
        return id() + " of '" + partition.topic() + "'" + CONTROL.matcher(shown).replaceAll("?") + trace;
    }
}
