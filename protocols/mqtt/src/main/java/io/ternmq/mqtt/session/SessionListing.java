package io.ternmq.mqtt.session;

import io.ternmq.admin.Page;
import io.ternmq.protocol.request.Callback;
import io.ternmq.pubsub.LocalReads;
import io.ternmq.pubsub.PagedMap;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds and lists sessions, on the heap or parked, and retained messages. A parked session is returned as a read-only
 * copy. Event loop only.
 */
final class SessionListing {
    /** The maximum number of slices that one request scans, so that it does not hold up the event loop. */
    private static final int SLICES_MAX = 64;

    private static final int RESIDENTS_PER_SLICE = 256;

    private final MqttSessions sessions;

    SessionListing(MqttSessions sessions) {
        this.sessions = sessions;
    }

    @Nullable
    MqttSession find(String clientId) {
        MqttSession resident = sessions.resident(clientId);
        ParkedSession parked = resident == null ? sessions.parked().get(clientId) : null;
        return parked == null ? resident : copy(clientId, parked);
    }

    private MqttSession copy(String clientId, ParkedSession parked) {
        StoredSession row = parked.row();
        SessionQueue queue = new SessionQueue(
                sessions.context(),
                clientId,
                row.queue(),
                parked.flight(),
                parked.entries().size());
        queue.restore();
        MqttSession copy = new MqttSession(sessions.context(), clientId, row.user(), row.expiryS(), queue);
        row.subscriptions().forEach(options -> copy.subscribers().put(options.filter(), new Subscriber(copy, options)));
        copy.expireAt(parked.expiresMs());
        return copy;
    }

    /** Counts, for each parked client in the list, the messages that have arrived since it was parked. */
    void countParked(List<String> clientIds, Callback<Map<String, Integer>> callback) {
        Map<String, ParkedSession> parked = new HashMap<>();
        for (String clientId : clientIds) {
            ParkedSession session =
                    sessions.resident(clientId) == null ? sessions.parked().get(clientId) : null;
            if (session != null) {
                parked.put(clientId, session);
            }
        }
        if (parked.isEmpty()) {
            callback.onSuccess(Map.of());
        } else {
            sessions.context().pubSub().state().offload(reads -> count(reads, parked), callback);
        }
    }

    /** Runs on a reader thread. */
    private Map<String, Integer> count(LocalReads reads, Map<String, ParkedSession> parked) {
        List<String> ids = List.copyOf(parked.keySet());
        int[] found = ParkedLookup.count(reads, sessions.context().limits(), List.copyOf(parked.values()));
        Map<String, Integer> counts = new HashMap<>();
        for (int i = 0; i < found.length; i++) {
            counts.put(ids.get(i), found[i]);
        }
        return counts;
    }

    /** Returns the next page of matching sessions, ordered by client id. A short page is not necessarily the last. */
    Page<MqttSession> sessions(String prefix, Predicate<MqttSession> isWanted, Page.Request request) {
        List<MqttSession> found = new ArrayList<>();
        String last = scan(this::from, prefix, request, (id, session) -> isWanted.test(session) && found.add(session));
        return new Page<>(found, last);
    }

    /** Returns the sessions from the given client id on, up to the end of one on-disk page. */
    private PagedMap.Slice<MqttSession> from(String clientId) {
        PagedMap.Slice<ParkedSession> parked = sessions.parked().from(clientId);
        NavigableMap<String, MqttSession> found = new TreeMap<>();
        String next = parked.next();
        for (MqttSession resident : sessions.residents().tailMap(clientId).values()) {
            if (next != null && resident.clientId().compareTo(next) >= 0) {
                break;
            } else if (found.size() == RESIDENTS_PER_SLICE) {
                next = resident.clientId();
                break;
            }
            found.put(resident.clientId(), resident);
        }
        (next == null ? parked.entries() : parked.entries().headMap(next))
                .forEach((id, session) -> found.computeIfAbsent(id, absent -> copy(id, session)));
        return new PagedMap.Slice<>(found, next);
    }

    /**
     * Returns the next page of matching topics that have a retained message. A short page is not necessarily the last.
     */
    Page<String> retained(String prefix, Predicate<String> isWanted, Page.Request request) {
        List<String> found = new ArrayList<>();
        String last = scan(
                sessions.retained()::from, prefix, request, (topic, ref) -> isWanted.test(topic) && found.add(topic));
        return new Page<>(found, last);
    }

    /**
     * Visits the entries after the cursor that have the prefix, up to the request's limit.
     *
     * @return the last key visited, or null if no entry is left
     */
    private static <V> @Nullable String scan(
            Function<String, PagedMap.Slice<V>> slices,
            String prefix,
            Page.Request request,
            BiPredicate<String, V> take) {
        String next = request.after().compareTo(prefix) < 0 ? prefix : request.after() + '\0';
        String last = null;
        int taken = 0;
        for (int i = 0; next != null && next.startsWith(prefix); i++) {
            if (i >= SLICES_MAX && last != null) {
                return last;
            }
            PagedMap.Slice<V> slice = slices.apply(next);
            for (Map.Entry<String, V> entry : slice.entries().entrySet()) {
                if (!entry.getKey().startsWith(prefix)) {
                    return null;
                } else if (taken == request.limit()) {
                    return last;
                }
                taken += take.test(entry.getKey(), entry.getValue()) ? 1 : 0;
                last = entry.getKey();
            }
            next = slice.next();
        }
        return null;
    }
}
