package io.ternmq.mqtt.connection;

import io.ternmq.admin.Right;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.mqtt.message.PublishContent;
import io.ternmq.mqtt.session.SubscriptionRequest;
import io.ternmq.mqtt.topic.FilterTree;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.limit.Charge;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.mqtt.TopicFilter;
import io.ternmq.protocol.mqtt.TopicName;
import io.ternmq.pubsub.PubSub;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * The topics below {@code $SYS/}: the server's statistics, and the states that bridges report. As in Mosquitto, each
 * has a retained value in memory only, and is published when it changes. Statistics are computed only while a client
 * subscribes.
 *
 * <p>Every change gets the next version, and each subscriber has a cursor in the versions. A slow subscriber therefore
 * skips outdated values, and nothing is queued for it. Event loop only.
 */
final class SysTopics {
    private static final String ROOT = "$SYS";
    private static final String BROKER = ROOT + "/broker/";
    private static final String CONNECTION = BROKER + "connection/";
    private static final int STATE_HEAP_BYTES = 300;

    private final MqttConnections connections;
    private final PubSub pubSub;
    private final SysStatistics statistics;
    private final Map<String, Value> byTopic = new HashMap<>();
    private final NavigableMap<Long, Value> byVersion = new TreeMap<>();
    private final Map<MqttConnection, Cursor> cursors = new LinkedHashMap<>();

    /** The topics of bridge states, least recently changed first. */
    private final Set<String> bridges = new LinkedHashSet<>();

    private final Charge bridgeCharge;
    private long version;
    private long nextSampleMs;

    private record Value(String topic, String text, long version) {}

    /**
     * A subscriber's position in the sequence of changes. A change with a version up to {@code retainedTo} is sent only
     * if it matches a newly subscribed filter, and then as a retained message.
     */
    private static final class Cursor {
        private final Set<String> newFilters = new HashSet<>();
        private final Charge charge;
        private FilterTree<SubscriptionRequest> subscriptions = new FilterTree<>();
        private long sentTo;
        private long retainedTo;

        Cursor(Charge charge) {
            this.charge = charge;
        }
    }

    SysTopics(MqttConnections connections, PubSub pubSub, MqttTraffic traffic) {
        this.connections = connections;
        this.pubSub = pubSub;
        this.statistics = new SysStatistics(traffic, pubSub.nowMs(), (topic, text) -> put(BROKER + topic, text));
        this.bridgeCharge = pubSub.memory().newCharge(MemoryUse.SUBSCRIPTIONS);
    }

    /** Returns whether the first level of a topic name or filter is {@code $SYS}. */
    static boolean covers(String name) {
        return name.startsWith(ROOT)
                && (name.length() == ROOT.length() || name.charAt(ROOT.length()) == TopicName.SEPARATOR);
    }

    /** Returns whether an MQTT bridge reports its own state (0 or 1) in this message. That needs no permission. */
    static boolean isBridgeState(String clientId, PublishContent content) {
        byte[] payload = content.payload();
        return content.topic().startsWith(CONNECTION)
                && content.topic().equals(CONNECTION + clientId + "/state")
                && TopicName.validate(content.topic()) == null
                && payload.length == 1
                && (payload[0] == '0' || payload[0] == '1');
    }

    /**
     * Stores a bridge's state. Evicts the oldest if there are more states than the connection limit or the memory
     * budget allows.
     */
    void setBridgeState(PublishContent content) {
        String topic = content.topic();
        if (!bridges.remove(topic)) {
            while (!bridges.isEmpty()
                    && (bridges.size() >= connections.limits().connectionsMax()
                            || !pubSub.memory().hasCapacity(MemoryUse.SUBSCRIPTIONS, stateBytes(topic)))) {
                String oldest = bridges.iterator().next();
                pubSub.memory().limits().hit(LimitKind.MQTT_BRIDGE_STATES, oldest);
                bridges.remove(oldest);
                byVersion.remove(Objects.requireNonNull(byTopic.remove(oldest)).version());
                bridgeCharge.add(-stateBytes(oldest));
            }
            bridgeCharge.add(stateBytes(topic));
        }
        bridges.add(topic);
        put(topic, new String(content.payload(), StandardCharsets.UTF_8));
        pumpAll();
    }

    private static long stateBytes(String topic) {
        return STATE_HEAP_BYTES + (long) Character.BYTES * topic.length();
    }

    private void put(String topic, String text) {
        Value previous = byTopic.get(topic);
        if (previous != null && previous.text().equals(text)) {
            return;
        }
        if (previous != null) {
            byVersion.remove(previous.version());
        }
        Value value = new Value(topic, text, ++version);
        byTopic.put(topic, value);
        byVersion.put(value.version(), value);
    }

    /** Replaces the client's subscriptions to these topics. */
    void update(MqttConnection client, List<SubscriptionRequest> subscriptions) {
        if (subscriptions.isEmpty() || !client.isOpen()) {
            Cursor ended = cursors.remove(client);
            if (ended != null) {
                ended.charge.resize(0);
            }
            return;
        }
        if (!cursors.containsKey(client)) {
            var _ = sampleIfDue();
            Cursor cursor = new Cursor(pubSub.memory().newCharge(MemoryUse.SUBSCRIPTIONS));
            cursor.sentTo = version;
            cursors.put(client, cursor);
        }
        Cursor cursor = Objects.requireNonNull(cursors.get(client));
        cursor.subscriptions = new FilterTree<>();
        subscriptions.forEach(each -> cursor.subscriptions.add(TopicFilter.of(each.filter()), each));
        cursor.charge.resize(cursor.subscriptions.heapBytes());
        if (!cursor.newFilters.isEmpty()) {
            cursor.newFilters.retainAll(new HashSet<>(
                    subscriptions.stream().map(SubscriptionRequest::filter).toList()));
        }
    }

    /** Sends the current values that match the given filters of the client's subscriptions. */
    void sendRetained(MqttConnection client, List<String> filters) {
        Cursor cursor = cursors.get(client);
        if (cursor != null && !filters.isEmpty()) {
            cursor.newFilters.addAll(filters);
            cursor.retainedTo = Math.max(cursor.retainedTo, cursor.sentTo);
            cursor.sentTo = 0;
            pump(client);
        }
    }

    /** Publishes new statistics if they are due and subscribed to. Call once per second. */
    void sweep() {
        if (!cursors.isEmpty()) {
            if (sampleIfDue()) { // Refreshes the subscriptions too, because an administrator may have removed some.
                for (MqttConnection client : List.copyOf(cursors.keySet())) {
                    update(client, Objects.requireNonNull(client.session()).systemSubscriptions());
                }
            }
            pumpAll();
        }
    }

    private boolean sampleIfDue() {
        long intervalMs = connections.limits().sysIntervalMs();
        long nowMs = pubSub.nowMs();
        boolean isDue = intervalMs > 0 && nowMs >= nextSampleMs;
        if (isDue) {
            nextSampleMs = nowMs + intervalMs;
            statistics.sample(connections.sessions().counts(), nowMs);
            statistics.sampleStore(pubSub.storedMessages(), pubSub.storedBytes());
        }
        return isDue;
    }

    private void pumpAll() {
        List.copyOf(cursors.keySet()).forEach(this::pump);
    }

    /** Sends changed values while the connection is writable, checking the client's permission for each value. */
    private void pump(MqttConnection client) {
        Cursor cursor = cursors.get(client);
        if (cursor == null || cursor.sentTo == version) {
            return;
        }
        Principal user = client.principal();
        for (Map.Entry<Long, Value> next = byVersion.higherEntry(cursor.sentTo);
                next != null && client.isReady();
                next = byVersion.higherEntry(cursor.sentTo)) {
            Value value = next.getValue();
            cursor.sentTo = value.version();
            if (mayReceive(user, client.id(), value.topic())) {
                send(client, cursor, value);
            }
        }
        if (cursor.sentTo >= cursor.retainedTo) {
            cursor.newFilters.clear();
        }
        client.flush();
    }

    private static boolean mayReceive(Principal user, String clientId, String topic) {
        return user.mayRead() || user.hasMqttRight(Right.RECEIVE, topic, clientId);
    }

    private static void send(MqttConnection client, Cursor cursor, Value value) {
        boolean isRetained = value.version() <= cursor.retainedTo;
        List<SubscriptionRequest> matches = new ArrayList<>();
        cursor.subscriptions.match(value.topic(), each -> {
            if (!isRetained || cursor.newFilters.contains(each.filter())) {
                matches.add(each);
            }
        });
        if (!matches.isEmpty()) {
            client.publish(
                    value.topic(),
                    value.text().getBytes(StandardCharsets.UTF_8),
                    isRetained || matches.stream().anyMatch(SubscriptionRequest::isRetainAsPublished),
                    matches.stream()
                            .mapToInt(SubscriptionRequest::identifier)
                            .filter(identifier -> identifier > 0)
                            .toArray());
        }
    }

    void close() {
        bridgeCharge.resize(0);
    }
}
