package io.ternmq.mqtt.session;

import io.ternmq.protocol.request.Callback;
import io.ternmq.pubsub.AtomicBatch;
import io.ternmq.pubsub.HomeRows;
import io.ternmq.pubsub.PubSub;
import io.ternmq.pubsub.QueuedTopics;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;

/**
 * Keeps retention from deleting the messages that sessions have queued, by maintaining the row of {@link QueuedTopics}.
 * A session holds only the topics that its user may receive. A topic is added within seconds, and removed at the next
 * review. Event loop only.
 */
final class QueueRetention {
    /** Shorter backlogs are not recorded, so that clients that keep up cause no writes. */
    private static final long WAITING_MS_MIN = 2_000;

    /** Covers the time between storing a message and queuing it. */
    private static final long MARGIN_MS = 60_000;

    private static final long REVIEW_MS = 10_000;

    private final PubSub pubSub;
    private final ParkedSessions parked;
    private long parkedCount;
    private long lastSweepMs;
    private long nextReviewMs;
    private boolean isStoring;

    QueueRetention(PubSub pubSub, ParkedSessions parked) {
        this.pubSub = pubSub;
        this.parked = parked;
    }

    /** Returns since when messages may have been waiting in a queue that is loaded from disk. */
    static long restoredSinceMs(PubSub pubSub) {
        long storedMs = HomeRows.queuedTopics(pubSub.state().table()).sinceMs();
        return Math.min(storedMs, pubSub.nowMs() - MARGIN_MS) + MARGIN_MS;
    }

    /** Call once per second. */
    void sweep(Collection<MqttSession> sessions, long nowMs) {
        if (isStoring) {
            return;
        }
        QueuedTopics stored = HomeRows.queuedTopics(pubSub.state().table());
        boolean isReview = nowMs >= nextReviewMs;
        var waiting = new WaitingSubscriptions();
        for (MqttSession session : sessions) {
            SessionQueue queue = session.queue();
            if (queue == null) {
                continue;
            }
            if (isReview) {
                queue.trim();
            }
            long waitingSinceMs = queue.waitingSinceMs(nowMs);
            if (waitingSinceMs <= nowMs - WAITING_MS_MIN
                    && (isReview || waitingSinceMs > lastSweepMs - WAITING_MS_MIN)) {
                session.subscribers().values().stream()
                        .filter(subscriber ->
                                !subscriber.isShared() && subscriber.options().qos() > 0)
                        .forEach(subscriber ->
                                waiting.add(session.owner(), subscriber.filter(), waitingSinceMs - MARGIN_MS));
            }
        }
        Map<String, Long> held = waiting.receivable(pubSub);
        // A queue that was loaded from disk knows only the earliest time of all topics.
        held.replaceAll((name, sinceMs) -> stored.includes(name)
                ? Math.max(sinceMs, Math.min(stored.sinceMsOf(name), nowMs - MARGIN_MS))
                : sinceMs);
        // What sessions on disk have queued is unknown, so everything that they subscribe to is kept.
        if (parked.count() > 0 && (isReview || parked.count() != parkedCount)) {
            parked.subscriptions()
                    .receivable(pubSub)
                    .forEach((name, parkedMs) ->
                            held.merge(name, Math.min(stored.sinceMsOf(name), parkedMs - MARGIN_MS), Math::min));
        }
        if (!isReview) {
            Map<String, Long> times = Objects.requireNonNullElse(stored.sinceMsByName(), Map.of());
            stored.names().forEach(name -> held.merge(name, times.getOrDefault(name, stored.sinceMs()), Math::min));
        }
        parkedCount = parked.count();
        lastSweepMs = nowMs;
        nextReviewMs = isReview ? nowMs + REVIEW_MS : nextReviewMs;
        QueuedTopics wanted = QueuedTopics.of(held);
        if (!wanted.equals(stored)) {
            store(wanted);
        }
    }

    private void store(QueuedTopics topics) {
        AtomicBatch batch = pubSub.state().newBatch();
        if (topics.equals(QueuedTopics.NONE)) {
            batch.remove(HomeRows.QUEUED);
        } else {
            batch.put(HomeRows.QUEUED, topics);
        }
        isStoring = true;
        pubSub.state().store(batch, Callback.of(committed -> isStoring = false, failure -> {
            isStoring = false;
            nextReviewMs = 0;
        }));
    }
}
