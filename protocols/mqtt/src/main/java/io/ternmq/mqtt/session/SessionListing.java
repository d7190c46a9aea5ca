package io.ternmq.mqtt.session;

import io.ternmq.admin.Page;
import io.ternmq.node.pubsub.PagedMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds and lists sessions, on the heap or parked, and retained messages. A parked session appears as a copy that is
 * only for reading. Event loop only.
 */
final class SessionListing {
    /** Limits how long one request keeps the event loop busy. */
    private static final int SLICES_MAX = 64;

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
        MqttSessionStore.Row row = parked.row();
        SessionQueue queue = new SessionQueue(
                sessions.context(),
                clientId,
                row.queue(),
                parked.flight(),
                parked.entries().size());
        MqttSession copy = new MqttSession(sessions.context(), clientId, row.user(), row.expiryS(), queue);
        row.subscriptions().forEach(options -> copy.subscribers().put(options.filter(), new Subscriber(copy, options)));
        copy.expireAt(parked.expiresMs());
        return copy;
    }

    /** Returns how many messages have arrived for a parked session since it was parked; 0 for other clients. */
    long parkedCount(String clientId) {
        ParkedSession parked =
                sessions.resident(clientId) == null ? sessions.parked().get(clientId) : null;
        return parked == null ? 0 : sessions.parked().references(parked, parked.position()).length;
    }

    /** Returns the next wanted sessions in the order of their client ids. The page may be short without being the last. */
    Page<MqttSession> sessions(String prefix, Predicate<MqttSession> isWanted, Page.Request request) {
        NavigableMap<String, MqttSession> found = new TreeMap<>();
        String last = scan(sessions.parked()::from, prefix, request, (clientId, parked) -> {
            MqttSession copy = copy(clientId, parked);
            return isWanted.test(copy) && found.put(clientId, copy) == null;
        });
        List<MqttSession> residents = sessions.residents().stream()
                .filter(each -> each.clientId().startsWith(prefix)
                        && (last == null || each.clientId().compareTo(last) <= 0)
                        && isWanted.test(each))
                .toList();
        Page<MqttSession> first = Page.byName(residents, MqttSession::clientId, request);
        first.items().forEach(each -> found.put(each.clientId(), each));
        Page<MqttSession> page = Page.byName(found.values(), MqttSession::clientId, request);
        return new Page<>(page.items(), page.next() != null ? page.next() : first.next() != null ? first.next() : last);
    }

    /** Returns the next wanted topics with a retained message. The page may be short without being the last. */
    Page<String> retained(String prefix, Predicate<String> isWanted, Page.Request request) {
        List<String> found = new ArrayList<>();
        String last = scan(
                sessions.retained()::from, prefix, request, (topic, ref) -> isWanted.test(topic) && found.add(topic));
        return new Page<>(found, last);
    }

    /**
     * Visits the entries after the cursor that have the prefix, until the request's limit is taken.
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
