package io.ternmq.grpc.convert;

import apache.rocketmq.v2.DeadLetterQueue;
import apache.rocketmq.v2.Digest;
import apache.rocketmq.v2.DigestType;
import apache.rocketmq.v2.Encoding;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.Resource;
import apache.rocketmq.v2.SystemProperties;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.ternmq.protocol.attribute.MessageType;
import io.ternmq.protocol.message.BodyDecompression;
import io.ternmq.protocol.message.MessageProperties;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.MessageRecordLayout;
import io.ternmq.protocol.message.OffsetMessageId;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.SysFlag;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Converts log records to protobuf messages. Bodies compressed by the producer are decompressed, because some clients
 * support zlib, some gzip and some neither, and the protocol uses the same encoding value for zlib and gzip. A body
 * that cannot be decompressed, or would exceed the size limit, is sent as stored. Not thread-safe.
 */
public final class MessageConverter {
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    private final MessageDigest digest;

    public MessageConverter() {
        try {
            digest = MessageDigest.getInstance("MD5"); // The digest that all clients of this protocol support.
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("MD5: missing (expected: every Java platform has it)", e);
        }
    }

    /**
     * The details of one delivery.
     *
     * @param receiptHandle identifies the delivery
     * @param attempt the number of deliveries to the group, including this one
     * @param invisibleMs how long the message is invisible to other consumers
     */
    public record Delivery(String receiptHandle, int queueId, long offset, int attempt, long invisibleMs) {}

    public static boolean isCompressed(MessageRecord record) {
        return (record.sysFlag() & SysFlag.COMPRESSED) != 0;
    }

    /** Converts a record for delivery under a lease. The consumer sees it as a message of the given topic. */
    public Message received(MessageRecord record, String topic, Delivery delivery) {
        Map<String, String> properties = propertiesOf(record);
        SystemProperties.Builder system = system(record, properties)
                .setReceiptHandle(delivery.receiptHandle())
                .setQueueId(delivery.queueId())
                .setQueueOffset(delivery.offset())
                .setDeliveryAttempt(delivery.attempt())
                .setInvisibleDuration(Times.duration(delivery.invisibleMs()));
        return message(record, topic, properties, system);
    }

    public Message pulled(MessageRecord record, String topic, int queueId, long offset) {
        Map<String, String> properties = propertiesOf(record);
        SystemProperties.Builder system = system(record, properties)
                .setQueueId(queueId)
                .setQueueOffset(offset)
                .setDeliveryAttempt(record.reconsumeTimes() + 1);
        return message(record, topic, properties, system);
    }

    /** Converts a record as its producer sent it, without delivery details. */
    public Message sent(MessageRecord record) {
        Map<String, String> properties = propertiesOf(record);
        return message(record, record.topic(), properties, system(record, properties));
    }

    private static Map<String, String> propertiesOf(MessageRecord record) {
        Map<String, String> properties =
                MessageProperties.parse(record.buffer(), record.propertiesIndex(), record.propertiesLength());
        long half = record.preparedTransactionOffset();
        if (half > 0 && properties.containsKey(PropertyNames.TRANSACTION_ID)) {
            properties.put(
                    PropertyNames.TRANSACTION_ID,
                    // The stored transaction id is the message id. gRPC uses the log position instead.
                    TransactionId.encode(half));
        }
        return properties;
    }

    @SuppressWarnings("ReferenceEquality") // the same instance is meant
    private Message message(
            MessageRecord record, String topic, Map<String, String> properties, SystemProperties.Builder system) {
        byte[] stored = record.body();
        byte[] decompressed =
                BodyDecompression.decompress(record.sysFlag(), stored, MessageRecordLayout.BODY_BYTES_MAX);
        boolean isStillCompressed = isCompressed(record) && decompressed == stored;
        system.setBodyEncoding(isStillCompressed ? Encoding.GZIP : Encoding.IDENTITY);
        ByteString body = UnsafeByteOperations.unsafeWrap(decompressed);
        system.setBodyDigest(Digest.newBuilder().setType(DigestType.MD5).setChecksum(checksum(body)));
        Message.Builder message = Message.newBuilder()
                .setTopic(Resource.newBuilder().setName(topic))
                .setSystemProperties(system)
                .setBody(body);
        properties.forEach((name, value) -> {
            if (PropertyRules.isVisibleToConsumer(name)) {
                message.putUserProperties(name, value);
            }
        });
        return message.build();
    }

    private String checksum(ByteString body) {
        digest.update(body.asReadOnlyByteBuffer());
        return HEX.formatHex(digest.digest());
    }

    private static SystemProperties.Builder system(MessageRecord record, Map<String, String> properties) {
        SystemProperties.Builder system = SystemProperties.newBuilder()
                .setMessageId(messageId(record, properties))
                .setMessageType(MessageTypes.of(typeOf(record, properties)))
                .setBornTimestamp(Times.timestamp(record.bornTimestamp()))
                .setBornHost(properties.getOrDefault(
                        PropertyNames.BORN_HOST, record.bornHost().toString()))
                .setStoreTimestamp(Times.timestamp(record.storeTimestamp()))
                .setStoreHost(record.storeHost().toString());
        String tag = properties.get(PropertyNames.TAGS);
        if (tag != null) {
            system.setTag(tag);
        }
        String keys = properties.get(PropertyNames.KEYS);
        if (keys != null) {
            system.addAllKeys(Arrays.stream(keys.split(String.valueOf(PropertyNames.KEY_SEPARATOR), -1))
                    .filter(key -> !key.isEmpty())
                    .toList());
        }
        String group = properties.get(PropertyNames.SHARDING_KEY);
        if (group != null) {
            system.setMessageGroup(group);
        }
        String trace = properties.get(PropertyNames.TRACE_CONTEXT);
        if (trace != null) {
            system.setTraceContext(trace);
        }
        if (properties.containsKey(PropertyNames.PRIORITY)) {
            system.setPriority((int) Math.min(Integer.MAX_VALUE, number(properties.get(PropertyNames.PRIORITY))));
        }
        putDelivery(system, properties);
        putDeadLetter(system, properties);
        return system;
    }

    private static MessageType typeOf(MessageRecord record, Map<String, String> properties) {
        boolean committed = (record.sysFlag() & SysFlag.TRANSACTION_MASK) == SysFlag.TRANSACTION_COMMIT;
        return committed ? MessageType.TRANSACTION : MessageType.of(properties);
    }

    private static void putDelivery(SystemProperties.Builder system, Map<String, String> properties) {
        long dueMs = number(properties.get(PropertyNames.TIMER_OUT_MS));
        dueMs = dueMs == 0 ? number(properties.get(PropertyNames.TIMER_DELIVER_MS)) : dueMs;
        if (dueMs > 0) {
            system.setDeliveryTimestamp(Times.timestamp(dueMs));
        }
    }

    private static void putDeadLetter(SystemProperties.Builder system, Map<String, String> properties) {
        String topic = properties.get(PropertyNames.DEAD_LETTER_ORIGIN_TOPIC);
        String id = properties.get(PropertyNames.DEAD_LETTER_ORIGIN_MESSAGE_ID);
        if (topic != null && id != null) {
            system.setDeadLetterQueue(
                    DeadLetterQueue.newBuilder().setTopic(topic).setMessageId(id));
        }
    }

    /**
     * Returns the message id assigned by the producer. If there is none, returns an id built from the store host and
     * the log position.
     */
    private static String messageId(MessageRecord record, Map<String, String> properties) {
        String uniqueKey = properties.get(PropertyNames.UNIQUE_KEY);
        return uniqueKey == null ? OffsetMessageId.of(record).encode() : uniqueKey;
    }

    private static long number(@Nullable String text) {
        try {
            return text == null ? 0 : Long.parseLong(text);
        } catch (NumberFormatException e) {
            return 0;
        }
    }
}
