package io.ternmq.mqtt.session;

import io.ternmq.admin.Page;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.pubsub.LocalReads;
import io.ternmq.pubsub.PagedMap;
import io.ternmq.pubsub.RetainedRef;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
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

    /** Returns the step with its rejection passed to the callback, for running it in a later task. */
    private static Runnable rejectingTo(Callback<?> callback, Runnable step) {
        return () -> callback.<Boolean>after(loaded -> step.run()).onSuccess(true);
    }

    /** Runs a step that may call {@link #find} for the client. The callback receives its rejection. */
    void load(String clientId, Callback<?> callback, Runnable step) {
        if (sessions.resident(clientId) == null) {
            sessions.parked().pages().load(clientId, rejectingTo(callback, step));
        } else {
            rejectingTo(callback, step).run();
        }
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
        queue.restore(0);
        MqttSession copy = new MqttSession(sessions.context(), clientId, row.user(), row.expiryS(), queue);
        row.subscriptions().forEach(options -> copy.subscribers().put(options.filter(), new Subscriber(copy, options)));
        copy.expireAt(parked.expiresMs());
        return copy;
    }

    /** Counts, for each parked client in the list, the messages that have arrived since it was parked. */
    void countParked(List<String> clientIds, Callback<Map<String, Integer>> callback) {
        Map<String, ParkedSession> parked = new HashMap<>();
        List<RejectedException> failures = new ArrayList<>();
        Consumer<String> collect = clientId -> {
            try {
                ParkedSession session =
                        sessions.resident(clientId) == null ? sessions.parked().get(clientId) : null;
                if (session != null) {
                    parked.put(clientId, session);
                }
            } catch (RejectedException unreadable) {
                failures.add(unreadable);
            }
        };
        List<String> onDisk =
                clientIds.stream().filter(id -> sessions.resident(id) == null).toList();
        sessions.parked().pages().loadEach(onDisk, collect, () -> {
            if (!failures.isEmpty()) {
                callback.onRejected(failures.get(0));
            } else if (parked.isEmpty()) {
                callback.onSuccess(Map.of());
            } else {
                sessions.context().pubSub().state().offload(reads -> count(reads, parked), callback);
            }
        });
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

    /** Finds the next page of matching sessions, ordered by client id. A short page is not necessarily the last. */
    void sessions(
            String prefix,
            Predicate<MqttSession> isWanted,
            Page.Request request,
            Callback<Page<MqttSession>> callback) {
        new Scan<>(sessions.parked().pages(), this::from, prefix, isWanted, request, callback).run();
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

    /** Finds the next page of matching topics that have a retained message. A short page is not necessarily the last. */
    void retained(String prefix, Predicate<String> isWanted, Page.Request request, Callback<Page<String>> callback) {
        new Scan<>(sessions.retained().pages(), this::retainedFrom, prefix, isWanted, request, callback).run();
    }

    private PagedMap.Slice<String> retainedFrom(String topic) {
        PagedMap.Slice<RetainedRef> slice = sessions.retained().from(topic);
        NavigableMap<String, String> names = new TreeMap<>();
        slice.entries().keySet().forEach(name -> names.put(name, name));
        return new PagedMap.Slice<>(names, slice.next());
    }

    /** Collects the entries after the cursor that have the prefix, up to the request's limit. */
    private static final class Scan<V> {
        private final PagedMap pages;
        private final Function<String, PagedMap.Slice<V>> slices;
        private final String prefix;
        private final Predicate<V> isWanted;
        private final int countMax;
        private final Callback<Page<V>> callback;
        private final List<V> found = new ArrayList<>();
        private @Nullable String next;
        private @Nullable String last;
        private int sliceCount;

        Scan(
                PagedMap pages,
                Function<String, PagedMap.Slice<V>> slices,
                String prefix,
                Predicate<V> isWanted,
                Page.Request request,
                Callback<Page<V>> callback) {
            this.pages = pages;
            this.slices = slices;
            this.prefix = prefix;
            this.isWanted = isWanted;
            this.countMax = request.limit();
            this.callback = callback;
            this.next = request.after().compareTo(prefix) < 0 ? prefix : request.after() + '\0';
        }

        void run() {
            for (; next != null && next.startsWith(prefix); sliceCount++) {
                if (sliceCount >= SLICES_MAX && last != null) {
                    end(last);
                    return;
                }
                if (!pages.isLoaded(next)) {
                    pages.load(next, rejectingTo(callback, this::run));
                    return;
                }
                PagedMap.Slice<V> slice = slices.apply(next);
                for (Map.Entry<String, V> entry : slice.entries().entrySet()) {
                    boolean hasPrefix = entry.getKey().startsWith(prefix);
                    if (!hasPrefix || found.size() == countMax) {
                        end(hasPrefix ? last : null);
                        return;
                    }
                    if (isWanted.test(entry.getValue())) {
                        found.add(entry.getValue());
                    }
                    last = entry.getKey();
                }
                next = slice.next();
            }
            end(null);
        }

        private void end(@Nullable String cursor) {
            callback.onSuccess(new Page<>(found, cursor));
        }
    }
}
