package io.ternmq.client.message;

import io.netty.buffer.ByteBuf;
import io.ternmq.Partition;
import io.ternmq.UnavailableException;
import io.ternmq.admin.NameEscaping;
import io.ternmq.engine.StoredMessage;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.MessageRecordLayout;
import io.ternmq.protocol.message.OffsetMessageId;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.PropertyScanner;
import io.ternmq.protocol.message.ReservedProperties;
import io.ternmq.protocol.message.SysFlag;
import io.ternmq.protocol.remoting.FrameBody;
import java.nio.ByteOrder;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the records in response bodies. It caches values that repeat between messages, so an instance serves one
 * topic and broker. Not thread-safe.
 */
public final class RecordReader {

    /**
     * How many property names are cached, counted from a message's first property. Consecutive messages usually have
     * the same names.
     */
    private static final int REPEATED_NAMES = 8;

    private final PropertyScanner scanner = new PropertyScanner();
    private final RepeatedText[] names = new RepeatedText[REPEATED_NAMES];
    private final RepeatedText recordTopic = new RepeatedText();
    private final String topic;
    private final String broker;
    private @Nullable Partition partition;

    /** @param topic the requested topic; the record of a retried message carries a different topic name */
    public RecordReader(String topic, String broker) {
        this.topic = topic;
        this.broker = broker;
        Arrays.setAll(names, i -> new RepeatedText());
    }

    /**
     * Decodes all records of a body, in order.
     *
     * @throws UnavailableException if a record is corrupt
     */
    public List<StoredMessage> read(ByteBuf body) {
        return each(topic, body, this::message);
    }

    /**
     * Maps all records of a body, in order.
     *
     * @param mapper receives a validated flyweight, which is reused after it returns
     * @throws UnavailableException if a record is corrupt
     */
    public static <T> List<T> each(String topic, ByteBuf body, Function<MessageRecord, T> mapper) {
        UnsafeBuffer view = new UnsafeBuffer(0, 0);
        MessageRecord record = new MessageRecord();
        FrameBody.wrap(view, body);
        List<T> all = new ArrayList<>();
        int at = 0;
        while (at < view.capacity()) {
            int length = recordLength(topic, view, at);
            record.wrap(view, at, length);
            String error = record.validate();
            if (error != null) {
                throw new UnavailableException("a message of " + topic + " is corrupt: " + error);
            }
            all.add(mapper.apply(record));
            at += length;
        }
        return all;
    }

    private static int recordLength(String topic, UnsafeBuffer view, int at) {
        int remaining = view.capacity() - at;
        int length = remaining < Integer.BYTES ? 0 : view.getInt(at, ByteOrder.BIG_ENDIAN);
        if (length < MessageRecordLayout.RECORD_BYTES_MIN || length > remaining) {
            throw new UnavailableException("a message of " + topic + " is corrupt: length " + length + " (expected: "
                    + MessageRecordLayout.RECORD_BYTES_MIN + ".." + remaining + ")");
        }
        return length;
    }

    private StoredMessage message(MessageRecord record) {
        Map<String, String> properties = Map.of();
        Map<String, String> reserved = new HashMap<>();
        scanner.wrap(record.buffer(), record.propertiesIndex(), record.propertiesLength());
        for (int i = 0; scanner.next(); i++) {
            String name = name(record, i);
            if (ReservedProperties.contains(name)) {
                reserved.put(name, scanner.value());
            } else {
                properties = properties.isEmpty() ? new LinkedHashMap<>() : properties;
                properties.put(name, scanner.value());
            }
        }
        String from = recordTopic.read(record.buffer(), record.topicIndex(), record.topicLength());
        byte[] stored = record.body();
        byte[] body = Bodies.decompress(stored, record.sysFlag());
        boolean isPacked = body == stored && (record.sysFlag() & SysFlag.COMPRESSED) != 0;
        Origin origin = new Origin(broker, from, record.queueId(), record.position(), reserved, isPacked);
        return new StoredMessage(
                partition(originalTopic(reserved), record.queueId()),
                record.queueOffset(),
                id(record, reserved),
                body,
                StoredMessage.SenderHeaders.of(reserved),
                properties,
                record.reconsumeTimes() + 1,
                Instant.ofEpochMilli(record.bornTimestamp()),
                Instant.ofEpochMilli(record.storeTimestamp()),
                origin);
    }

    private String name(MessageRecord record, int i) {
        return i < names.length
                ? names[i].read(record.buffer(), scanner.nameIndex(), scanner.nameLength())
                : scanner.name();
    }

    /**
     * Returns the partition, reusing the previous object if it matches. The messages of one partition are adjacent in
     * a response.
     */
    private Partition partition(String originalTopic, int queueId) {
        Partition last = partition;
        if (last == null || last.id() != queueId || !last.topic().equals(originalTopic)) {
            last = new Partition(originalTopic, broker, queueId);
            partition = last;
        }
        return last;
    }

    /**
     * Returns the topic to report to the application. For a message read from a retry or dead-letter topic, this is
     * the topic to which it was first sent.
     */
    private String originalTopic(Map<String, String> reserved) {
        return NameEscaping.isReserved(topic) ? reserved.getOrDefault(PropertyNames.RETRY_TOPIC, topic) : topic;
    }

    private static String id(MessageRecord record, Map<String, String> reserved) {
        String unique = reserved.get(PropertyNames.UNIQUE_KEY);
        return unique != null ? unique : new OffsetMessageId(record.storeHost(), record.position()).encode();
    }
}
