package io.ternmq.mqtt.session;

import io.netty.buffer.ByteBufUtil;
import io.ternmq.broker.send.AtomicBatch;
import io.ternmq.mqtt.topic.TopicName;
import io.ternmq.shard.catalog.Catalog;
import io.ternmq.shard.catalog.SettingKey;
import io.ternmq.shard.command.EncodedMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Persists session state, apart from the queues, as settings:
 * <pre>
 *   session/CLIENT        expiry, owner, queue topic and subscriptions
 *   flight/CLIENT         the client's progress in its queue
 *   received/ID/QUEUE     an unreleased QoS 2 packet id published by the session with that queue
 *   retained/TOPIC        the retained message's log position and topic id
 *   legacy-topic-id       the highest topic id at the upgrade from a version without ids, see {@link TopicIds}
 * </pre>
 */
final class MqttSessionStore {
    static final String SESSION = "session/";
    static final String FLIGHT = "flight/";
    static final String RECEIVED = "received/";
    static final String RETAINED = "retained/";
    private static final String LEGACY_TOPIC_ID = "legacy-topic-id";

    private static final int SUBSCRIPTION_FIELDS = 6;
    private static final int HEAD_FIELDS = 3;
    private static final int ROW_HEAP_BYTES = 500;
    private static final int HEAP_BYTES_PER_STORED_BYTE = 12;

    private final Catalog catalog;

    MqttSessionStore(Catalog catalog) {
        this.catalog = catalog;
    }

    /**
     * A persisted session.
     *
     * @param expiryS the Session Expiry Interval in seconds
     * @param user the owner's identity, or a bare name from an earlier version; empty without a login
     * @param queue the topic that holds its message references
     */
    record Row(long expiryS, String user, String queue, List<Options> subscriptions) {}

    /**
     * A subscription and its MQTT options.
     *
     * @param qos the maximum QoS, 0 to 2
     * @param isNoLocal the No Local option
     * @param isRetainAsPublished the Retain As Published option
     * @param identifier the Subscription Identifier; 0 for none
     */
    record Options(String filter, int qos, boolean isNoLocal, boolean isRetainAsPublished, int identifier) {
        /** Formats one line of space-separated fields. Filters cannot contain line breaks. */
        String text() {
            return "sub " + qos + " " + isNoLocal + " " + isRetainAsPublished + " " + identifier + " " + filter;
        }

        static Options parse(String line) {
            String[] fields = line.split(" ", SUBSCRIPTION_FIELDS);
            return new Options(
                    fields[5],
                    Integer.parseInt(fields[1]),
                    Boolean.parseBoolean(fields[2]),
                    Boolean.parseBoolean(fields[3]),
                    Integer.parseInt(fields[4]));
        }
    }

    /** Returns an upper bound of the memory that the shard charges for this text, as a new row or added to one. */
    static long heapBytesMax(String text) {
        return ROW_HEAP_BYTES + (long) HEAP_BYTES_PER_STORED_BYTE * ByteBufUtil.utf8Bytes(text);
    }

    /** Visits all rows with the given key prefix, passing the rest of the key and the value. */
    void forEach(String kind, BiConsumer<String, String> row) {
        catalog.settings().forEach((key, value) -> {
            if (key.namespace().equals(SettingKey.MQTT) && key.key().startsWith(kind)) {
                row.accept(key.key().substring(kind.length()), value);
            }
        });
    }

    static Row parse(String text) {
        String[] lines = text.split("\n", -1);
        String[] head = lines[0].split(" ", HEAD_FIELDS);
        List<Options> subscriptions = new ArrayList<>();
        for (int i = 1; i < lines.length; i++) {
            subscriptions.add(Options.parse(lines[i]));
        }
        return new Row(Long.parseLong(head[0]), head[2], head[1], subscriptions);
    }

    void putSession(AtomicBatch atomicBatch, String clientId, Row row) {
        StringBuilder text = new StringBuilder()
                .append(row.expiryS)
                .append(' ')
                .append(row.queue)
                .append(' ')
                .append(row.user);
        row.subscriptions.forEach(each -> text.append('\n').append(each.text()));
        AtomicBatch unused = atomicBatch.put(key(SESSION + clientId), text.toString());
    }

    void putFlight(AtomicBatch atomicBatch, String clientId, InFlightState inFlightState) {
        AtomicBatch unused = atomicBatch.put(key(FLIGHT + clientId), inFlightState.text());
    }

    @Nullable
    String flight(String clientId) {
        return catalog.setting(key(FLIGHT + clientId));
    }

    /**
     * Records an unreleased packet id.
     *
     * @param queue the session's queue, whose name is never reused, so a late write for an ended session is harmless
     */
    void putReceived(AtomicBatch atomicBatch, String queue, int packetId) {
        AtomicBatch unused = atomicBatch.put(key(RECEIVED + packetId + "/" + queue), "1");
    }

    void removeReceived(AtomicBatch atomicBatch, String queue, int packetId) {
        AtomicBatch unused = atomicBatch.remove(key(RECEIVED + packetId + "/" + queue));
    }

    void removeSession(AtomicBatch atomicBatch, String clientId, String queue, Iterable<Integer> received) {
        AtomicBatch unused = atomicBatch
                .remove(key(SESSION + clientId))
                .remove(key(FLIGHT + clientId))
                .deleteTopic(queue);
        received.forEach(packetId -> removeReceived(atomicBatch, queue, packetId));
    }

    /**
     * Records a retained message.
     *
     * @param stored receives the entry on the shard thread when the batch is applied
     */
    void putRetained(
            AtomicBatch atomicBatch, String topic, EncodedMessage message, Consumer<RetainedIndex.Entry> stored) {
        AtomicBatch unused = atomicBatch.putComputed(
                key(RETAINED + topic), TopicName.of(topic).topic(), home -> {
                    RetainedIndex.Entry entry = new RetainedIndex.Entry(message.position(), TopicIds.of(home));
                    stored.accept(entry);
                    return entry.text();
                });
    }

    /** Adds changes that are skipped if the topic's retained message was replaced in the meantime. */
    void ifStillRetained(AtomicBatch atomicBatch, String topic, RetainedIndex.Entry entry, AtomicBatch changes) {
        AtomicBatch unused = atomicBatch.ifUnchanged(key(RETAINED + topic), entry.text(), changes);
    }

    /**
     * Returns the highest topic id that data without an id can belong to, and adds it to the batch if it is not stored
     * yet.
     */
    int legacyTopicIdMax(AtomicBatch atomicBatch) {
        String stored = catalog.setting(key(LEGACY_TOPIC_ID));
        if (stored != null) {
            return Integer.parseInt(stored);
        }
        int max = TopicIds.max(catalog);
        if (catalog.settings().keySet().stream().anyMatch(key -> key.namespace().equals(SettingKey.MQTT))) {
            AtomicBatch unused = atomicBatch.put(key(LEGACY_TOPIC_ID), Integer.toString(max));
        }
        return max;
    }

    void removeRetained(AtomicBatch atomicBatch, String topic) {
        AtomicBatch unused = atomicBatch.remove(key(RETAINED + topic));
    }

    private static SettingKey key(String name) {
        return new SettingKey(SettingKey.MQTT, name);
    }
}
