package io.ternmq.mqtt.session;

import io.netty.buffer.ByteBufUtil;
import io.ternmq.mqtt.legacy.SessionText;
import io.ternmq.mqtt.legacy.StoredFlightText;
import io.ternmq.mqtt.legacy.SubscriptionsText;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateType;
import io.ternmq.pubsub.AtomicBatch;
import io.ternmq.pubsub.StateStore;
import io.ternmq.pubsub.TopicDirectory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/** Persists session state, apart from the queues, as rows of the metadata shard, by client id. */
public final class MqttSessionStore {
    public static final StateType<StoredFlight> FLIGHT =
            StateType.of(StateKind.MQTT_FLIGHT, StoredFlight.class, new StoredFlightText());
    public static final StateType<StoredSession> SESSION =
            StateType.of(StateKind.MQTT_SESSION, StoredSession.class, new SessionText());

    /** When an offline session ends, in epoch milliseconds. */
    private static final StateType<Long> EXPIRES = StateType.of(StateKind.MQTT_EXPIRY, Long.class);

    /** How many messages a session has lost, if any. It stays while the session is parked. */
    private static final StateType<Long> DROPPED = StateType.of(StateKind.MQTT_DROPPED, Long.class);

    /** By the part's number and the client id. */
    private static final StateType<MoreSubscriptions> MORE =
            StateType.of(StateKind.MQTT_SUBSCRIPTIONS, MoreSubscriptions.class, new SubscriptionsText());

    /** The maximum number of subscriptions in a session's main row. Earlier versions allowed no more in total. */
    static final int FIRST_PART_COUNT = 1_000;

    /** Further subscriptions are stored in small parts, so that a SUBSCRIBE does not rewrite all of them. */
    private static final int PART_COUNT = 100;

    /** The highest topic id at the upgrade from a version without ids; see {@link TopicIds}. */
    private static final StateKey<Integer> LEGACY_TOPIC_ID =
            StateType.of(StateKind.MQTT_LEGACY_TOPIC_ID, Integer.class).key();

    private static final int ROW_HEAP_BYTES = 500;
    private static final int HEAP_BYTES_PER_STORED_BYTE = 12;

    private final StateStore state;

    MqttSessionStore(StateStore state) {
        this.state = state;
    }

    /**
     * Returns an upper bound of the memory that the shard charges for storing this text, either as a new row
     * or added to an existing row.
     */
    static long heapBytesMax(String text) {
        return ROW_HEAP_BYTES + (long) HEAP_BYTES_PER_STORED_BYTE * ByteBufUtil.utf8Bytes(text);
    }

    /** @param addedCount the number of subscriptions at the end that are not stored yet */
    void putSession(AtomicBatch batch, String clientId, StoredSession row, int addedCount) {
        int count = row.subscriptions().size();
        int storedCount = Math.max(0, count - addedCount);
        if (storedCount < FIRST_PART_COUNT) {
            batch.putForClient(SESSION.key(clientId), row.with(part(row, 0, FIRST_PART_COUNT)));
        }
        int part = 0;
        for (int from = FIRST_PART_COUNT; from < count; from += PART_COUNT, part++) {
            if (from + PART_COUNT > storedCount) {
                batch.putForClient(moreKey(part, clientId), new MoreSubscriptions(part(row, from, from + PART_COUNT)));
            }
        }
        removeParts(batch, clientId, part);
    }

    private static List<SubscriptionOptions> part(StoredSession row, int from, int to) {
        return List.copyOf(row.subscriptions()
                .subList(from, Math.min(to, row.subscriptions().size())));
    }

    private static StateKey<MoreSubscriptions> moreKey(int part, String clientId) {
        return MORE.key(Integer.toString(part), clientId);
    }

    private static void removeParts(AtomicBatch batch, String clientId, int firstPart) {
        batch.removeWhilePresent(i -> moreKey(firstPart + i, clientId));
    }

    /** Visits each stored session, with all its subscriptions. */
    void forEach(BiConsumer<String, StoredSession> action) {
        for (StateKey<StoredSession> key : state.table().keys(SESSION)) {
            StoredSession row = state.table().get(key);
            if (row != null) {
                action.accept(key.name(0), withMore(key.name(0), row));
            }
        }
    }

    private StoredSession withMore(String clientId, StoredSession row) {
        List<SubscriptionOptions> all = new ArrayList<>(row.subscriptions());
        for (int part = 0; ; part++) {
            MoreSubscriptions more = state.table().get(moreKey(part, clientId));
            if (more == null) {
                return row.with(all);
            }
            all.addAll(more.subscriptions());
        }
    }

    void putFlight(AtomicBatch batch, String clientId, InFlightState flight, long waitingSinceMs, long expiresMs) {
        batch.put(FLIGHT.key(clientId), flight.stored(waitingSinceMs));
        if (flight.sentTo() == InFlightState.ANY) {
            batch.remove(EXPIRES.key(clientId));
        } else {
            batch.put(EXPIRES.key(clientId), expiresMs);
        }
    }

    /**
     * Returns when the session expires. If its client was connected when the server last stopped, the expiry interval
     * starts now.
     */
    long expiresMs(String clientId, StoredSession row, InFlightState flight, long nowMs) {
        Long stored =
                flight.sentTo() == InFlightState.ANY ? null : state.table().get(EXPIRES.key(clientId));
        return stored == null ? nowMs + TimeUnit.SECONDS.toMillis(row.expiryS()) : stored;
    }

    InFlightState flight(String clientId) {
        StoredFlight stored = state.table().get(FLIGHT.key(clientId));
        return stored == null ? InFlightState.initial() : InFlightState.of(stored);
    }

    /** Returns 0 if it is not stored. */
    long waitingSinceMs(String clientId) {
        StoredFlight stored = state.table().get(FLIGHT.key(clientId));
        return stored == null ? 0 : stored.waitingSinceMs();
    }

    long droppedCount(String clientId) {
        Long stored = state.table().get(DROPPED.key(clientId));
        return stored == null ? 0 : stored;
    }

    void putDroppedCount(AtomicBatch batch, String clientId, long count) {
        if (count == droppedCount(clientId)) {
            return;
        }
        if (count == 0) {
            batch.remove(DROPPED.key(clientId));
        } else {
            batch.put(DROPPED.key(clientId), count);
        }
    }

    void removeSession(AtomicBatch batch, String clientId, String queue) {
        batch.remove(SESSION.key(clientId));
        batch.remove(FLIGHT.key(clientId));
        batch.remove(EXPIRES.key(clientId));
        removeParts(batch, clientId, 0);
        batch.deleteQueue(queue);
    }

    /**
     * Returns the highest topic id that legacy MQTT data, which was stored without topic ids, can belong to. This is
     * the highest id that existed at the upgrade. If the value is not stored yet, adds it to the batch.
     */
    int legacyTopicIdMax(TopicDirectory topics, AtomicBatch batch) {
        Integer stored = state.table().get(LEGACY_TOPIC_ID);
        if (stored != null) {
            return stored;
        }
        int max = topics.maxId();
        if (!state.isEmpty()) {
            batch.put(LEGACY_TOPIC_ID, max);
        }
        return max;
    }
}
