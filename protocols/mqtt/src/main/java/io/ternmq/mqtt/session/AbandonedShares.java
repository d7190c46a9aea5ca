package io.ternmq.mqtt.session;

import io.ternmq.mqtt.topic.SharedFilter;
import io.ternmq.protocol.request.Callback;
import io.ternmq.pubsub.PubSub;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Deletes the group of a shared subscription that no session has any more, so that it holds no messages. Sessions with a
 * shared subscription are never parked, so {@link Subscriptions} knows them all. The times are not stored: after a
 * restart or a leader change, clients without a persistent session have the whole grace period to return. Event loop
 * only.
 */
final class AbandonedShares {
    static final long GRACE_MS = TimeUnit.MINUTES.toMillis(5);
    private static final long REVIEW_MS = 10_000;

    private final SessionContext context;
    private final PubSub pubSub;
    private final Subscriptions subscriptions;

    /** By group without a session: since when a review has seen it so. */
    private Map<String, Long> abandonedMs = new HashMap<>();

    private @Nullable String deleting;
    private long nextReviewMs;

    AbandonedShares(SessionContext context, Subscriptions subscriptions) {
        this.context = context;
        this.pubSub = context.pubSub();
        this.subscriptions = subscriptions;
    }

    /** Restarts the grace period of the filter's group. */
    void onUsed(String filter) {
        abandonedMs.remove(SharedFilter.of(filter).group());
    }

    /** Keeps the groups of these subscriptions. Returns false while one is being deleted, and cannot start again. */
    boolean keep(List<SubscriptionRequest> requests) {
        boolean isKept = true;
        for (SubscriptionRequest request : requests) {
            if (request.filter().startsWith(SharedFilter.PREFIX)) {
                onUsed(request.filter());
                isKept &= !SharedFilter.of(request.filter()).group().equals(deleting);
            }
        }
        return isKept;
    }

    /** Call once per second. */
    void sweep(long nowMs) {
        if (nowMs < nextReviewMs || deleting != null) {
            return;
        }
        nextReviewMs = nowMs + REVIEW_MS;
        Map<String, Long> found = new HashMap<>();
        if (!context.messaging().node().siteGate().isClosed()) { // or else no client could return
            pubSub.groupStarts().temporaryGroups().stream()
                    .filter(group -> !subscriptions.hasMembers(group))
                    .forEach(group -> found.put(group, abandonedMs.getOrDefault(group, nowMs)));
        }
        abandonedMs = found;
        deleteNext(List.copyOf(found.keySet()).iterator());
    }

    private void deleteNext(Iterator<String> groups) {
        deleting = null;
        while (groups.hasNext()) {
            String group = groups.next();
            Long sinceMs = abandonedMs.get(group);
            if (sinceMs != null && pubSub.nowMs() >= pubSub.expiresMs(0, sinceMs + GRACE_MS)) {
                deleting = group;
                pubSub.groupStarts()
                        .delete(
                                group,
                                Callback.of(
                                        isDeleted -> {
                                            abandonedMs.remove(group);
                                            deleteNext(groups);
                                        },
                                        failure -> deleting = null));
                return;
            }
        }
    }
}
