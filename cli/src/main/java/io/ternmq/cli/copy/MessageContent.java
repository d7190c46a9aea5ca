package io.ternmq.cli.copy;

import io.ternmq.Message;
import io.ternmq.Partition;
import io.ternmq.admin.MessageKeys;
import io.ternmq.engine.BinaryProperties;
import io.ternmq.engine.OutgoingMessage;
import io.ternmq.engine.StoredMessage;
import io.ternmq.protocol.message.MessageProperties;
import io.ternmq.protocol.message.MqttOrigin;
import io.ternmq.protocol.message.OrderingKey;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.ReservedProperties;
import io.ternmq.protocol.send.JobRequest;
import io.ternmq.protocol.send.SendOptions;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Everything that a sender has stored with a message. A copy is both written from it and verified by it.
 *
 * @param reserved the system properties, sorted by name
 * @param properties the user properties in their order, without the marker of an earlier copy
 */
@SuppressWarnings("ArrayRecordComponent") // compared by checksum
record MessageContent(
        String id, byte[] body, long sentMs, int flag, Map<String, String> reserved, Map<String, String> properties) {
    /** Holds the flag in a database, which has no column for it. */
    private static final String FLAG_PROPERTY = "COPIED_FLAG";

    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    static MessageContent of(StoredMessage stored) {

        Map<String, String> reserved = new TreeMap<>(stored.reserved());
        reserved.entrySet()
                .removeIf(each -> !ReservedProperties.isContent(each.getKey())
                        || each.getValue().isEmpty());
        Map<String, String> properties = new LinkedHashMap<>(stored.properties());
        properties.values().removeIf(String::isEmpty); // only SQL can write one, and it counts as not set
        properties.remove(CopyMark.PROPERTY);
        properties.remove(MqttOrigin.USER); // no client may set it, so the target would drop it
        int flag = (int) MessageProperties.number(properties.remove(FLAG_PROPERTY), stored.flag());
        return new MessageContent(
                stored.id(), stored.body(), stored.sentAt().toEpochMilli(), flag, reserved, properties);
    }

    /** Returns a message with the fields by which a partition is selected. */
    Message routing(String topic) {
        Message message = envelope(topic)
                .keys(MessageKeys.split(reserved.get(PropertyNames.KEYS)).stream()
                        .filter(MessageKeys::isValid)
                        .toList());
        return message.keys().isEmpty()
                ? BinaryProperties.key(reserved).map(message::binaryKey).orElse(message)
                : message;
    }

    /** Returns a message with the fields that an engine interprets. */
    private Message envelope(String topic) {
        var headers = StoredMessage.SenderHeaders.of(reserved);
        Message message = Message.to(topic).priority(headers.priority());
        return headers.orderingGroup().map(message::orderingGroup).orElse(message);
    }

    /**
     * Returns the copy to send. Its properties bypass the Java API, which accepts less than other protocols can store.
     *
     * @param deliverAt null for a message that is not delayed
     * @param added the {@link #mark}, and any system properties
     */
    OutgoingMessage copy(CopyEndpoint to, String topic, @Nullable Instant deliverAt, Map<String, String> added) {
        Message message = envelope(topic);
        Map<String, String> all = new LinkedHashMap<>(reserved);
        all.remove(PropertyNames.SHARDING_KEY);
        if (message.priority() > 0) {
            all.remove(PropertyNames.PRIORITY, Integer.toString(message.priority()));
        }
        all.putAll(properties);
        if (flag != 0 && to.isDatabase()) {
            all.put(FLAG_PROPERTY, Integer.toString(flag));
        }
        all.putAll(added);
        return new OutgoingMessage(
                id,
                deliverAt == null ? message : message.deliverAt(deliverAt),
                body,
                all,
                0,
                new OutgoingMessage.Original(sentMs, flag));
    }

    /**
     * Returns the copy of a delayed message, under its job key if it has one. A job that is due is not pending any
     * more, so its copy leaves the key to the job that is.
     *
     * @param action what to do if the target has a job with that key
     */
    static OutgoingMessage withJobKey(
            OutgoingMessage copy, CopySource.Delayed delayed, JobRequest.Action action, CopyEndpoint to) {
        String jobKey = delayed.message().reserved().get(PropertyNames.JOB_KEY);
        if (jobKey == null || delayed.dueMs() <= to.engine().clock().millis()) {
            return copy;
        }
        return new OutgoingMessage(
                copy.id(),
                copy.message(),
                copy.body(),
                copy.reserved(),
                0,
                copy.original(),
                SendOptions.of(new JobRequest(action, jobKey, 0, "")));
    }

    /** Returns a mutable map with the property of a {@link CopyMark}. */
    Map<String, String> mark(String source, long position) {
        return new HashMap<>(Map.of(CopyMark.PROPERTY, new CopyMark(source, position, sentMs).toString()));
    }

    /**
     * Returns a hash that recognizes the message. It leaves out what differs if the message was sent again, or was
     * copied by an earlier release: the timestamp, the flag and the order of the properties.
     */
    long fingerprint() {
        return hash(new TreeMap<>(properties));
    }

    /** Returns a hash of all fields. */
    long checksum() {
        return mix(mix(hash(properties), sentMs), flag);
    }

    /** Returns a hash of all fields, of the message's offset in the source and of its partition in the target. */
    long checksum(long sourceOffset, Partition target) {
        return mix(mix(mix(checksum(), sourceOffset), target.broker()), target.id());
    }

    private long hash(Map<String, String> ordered) {
        var crc = new CRC32C();
        crc.update(body);
        long hash = mix(mix(crc.getValue(), id), body.length);
        for (Map<String, String> map : List.of(reserved, ordered)) {
            for (Map.Entry<String, String> property : map.entrySet()) {
                // A listed delayed message lacks this one, and must still be recognized after its delivery.
                if (!OrderingKey.isMarker(property.getKey())) {
                    hash = mix(mix(hash, property.getKey()), property.getValue());
                }
            }
        }
        return hash;
    }

    static long mix(long seed, String text) {
        long hash = mix(seed, text.length());
        for (int i = 0; i < text.length(); i++) {
            hash = mix(hash, text.charAt(i));
        }
        return hash;
    }

    private static long mix(long hash, long value) {
        long product = (hash + value) * MULTIPLIER;
        return product ^ (product >>> Integer.SIZE);
    }
}
