package io.ternmq.client.message;

import io.ternmq.engine.StoredMessage;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.message.OffsetMessageId;
import io.ternmq.protocol.message.OrderingKey;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.PropertyScanner;
import io.ternmq.protocol.message.ReservedProperties;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A record's properties as they arrived. Decoding them costs more than the rest of a small message, and many handlers
 * read only the body.
 */
@SuppressWarnings("ArrayRecordComponent") // instances are never compared
record EncodedDetails(
        String broker,
        String topic,
        int queueId,
        long position,
        byte[] properties,
        boolean isPacked,
        HostAddress storeHost,
        int flag,
        int sysFlag)
        implements Supplier<StoredMessage.Details>, StoredMessage.OrderingKeyDecoder {

    @Override
    public String orderingKey() {
        return OrderingKey.of(sysFlag, new UnsafeBuffer(properties), 0, properties.length);
    }

    /** Returns the details of another message of the same batch. */
    EncodedDetails with(long otherPosition, byte[] otherProperties) {
        return new EncodedDetails(
                broker, topic, queueId, otherPosition, otherProperties, false, storeHost, flag, sysFlag);
    }

    @Override
    public StoredMessage.Details get() {
        Map<String, String> ofUser = Map.of();
        Map<String, String> reserved = new HashMap<>();
        PropertyScanner scanner = new PropertyScanner().wrap(new UnsafeBuffer(properties), 0, properties.length);
        while (scanner.next()) {
            String name = scanner.name();
            if (ReservedProperties.contains(name)) {
                reserved.put(name, scanner.value());
            } else {
                ofUser = ofUser.isEmpty() ? new LinkedHashMap<>() : ofUser;
                ofUser.put(name, scanner.value());
            }
        }
        OrderingKey.keepIn(reserved, sysFlag);
        return new StoredMessage.Details(
                Objects.requireNonNullElseGet(
                        reserved.get(PropertyNames.UNIQUE_KEY),
                        () -> new OffsetMessageId(storeHost, position).encode()),
                StoredMessage.SenderHeaders.of(reserved),
                ofUser,
                new Origin(broker, topic, queueId, storeHost, position, reserved, isPacked, flag));
    }
}
