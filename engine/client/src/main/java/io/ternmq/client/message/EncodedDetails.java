package io.ternmq.client.message;

import io.ternmq.engine.StoredMessage;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.message.OffsetMessageId;
import io.ternmq.protocol.message.OrderingKey;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.PropertyScanner;
import io.ternmq.protocol.message.ReservedProperties;
import io.ternmq.protocol.message.SysFlag;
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
    private static final StoredMessage.SenderHeaders NO_HEADERS = StoredMessage.SenderHeaders.of(Map.of());

    @Override
    public String orderingKey() {
        return OrderingKey.of(sysFlag, new UnsafeBuffer(properties), 0, properties.length);
    }

    /** Returns the details of another message of the same batch. */
    EncodedDetails with(long otherPosition, byte[] otherProperties) {
        return new EncodedDetails(
                broker, topic, queueId, otherPosition, otherProperties, false, storeHost, flag, sysFlag);
    }

    /** Returns the decoded details of another message of the same batch, which has no property but its id. */
    StoredMessage.Details withOnlyId(long otherPosition, String id) {
        Map<String, String> reserved = Map.of(PropertyNames.UNIQUE_KEY, id);
        if ((sysFlag & SysFlag.ORDERED_BY_KEY) != 0) {
            reserved = new HashMap<>(reserved);
            OrderingKey.keepIn(reserved, sysFlag);
        }
        var origin = new Origin(broker, topic, queueId, storeHost, otherPosition, reserved, false, flag);
        return new StoredMessage.Details(id, NO_HEADERS, Map.of(), origin);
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
