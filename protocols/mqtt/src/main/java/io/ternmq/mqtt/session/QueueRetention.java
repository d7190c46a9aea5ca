package io.ternmq.mqtt.session;

import io.ternmq.protocol.request.Callback;
import io.ternmq.pubsub.AtomicBatch;
import io.ternmq.pubsub.HomeRows;
import io.ternmq.pubsub.PubSub;
import io.ternmq.pubsub.QueuedTopics;
import io.ternmq.pubsub.QueuedTopics.Holder;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Keeps retention from deleting the messages that sessions have queued, by maintaining the row of {@link QueuedTopics}.
 * A session holds only the topics that its user may receive. A topic is added within seconds, and removed at the next
 * review. Event loop only.
 */
final class QueueRetention {
    /** Shorter backlogs are not recorded, so that clients that keep up cause no writes. */
    private static final long WAITING_MS_MIN = 2_000;

    /** Covers the time between storing a message and queuing it. */
    static final long MARGIN_MS = 60_000;

    private static final long REVIEW_MS = 10_000;

    /** From this age of a hold on, it is worth freeing what it keeps of other sessions. */
    private static final long LONG_HOLD_MS = TimeUnit.HOURS.toMillis(1);

    /** How long a replaced retained message stays for sessions that never expire. Its replacement is queued too. */
    private static final long REPLACED_DAYS = 7;

    private final PubSub pubSub;
    private final SessionLimits limits;
    private final ParkedSessions parked;
    private long parkedCount;
    private long lastSweepMs;
    private long nextReviewMs;
    private boolean isStoring;

    QueueRetention(PubSub pubSub, SessionLimits limits, ParkedSessions parked) {
        this.limits = limits;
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
        var exact = new WaitingSubscriptions();
        var estimated = new WaitingSubscriptions();
        for (MqttSession session : sessions) {
            SessionQueue queue = session.queue();
            if (queue == null) {
                continue;
            }
            if (isReview) {
                queue.trim();
                if (stored.sinceMs() < nowMs - LONG_HOLD_MS) {
                    queue.releaseAcknowledged();
                }
            }
            long waitingSinceMs = queue.waitingSinceMs(nowMs);
            if (waitingSinceMs <= nowMs - WAITING_MS_MIN
                    && (isReview || waitingSinceMs > lastSweepMs - WAITING_MS_MIN)) {
                var holder = new Holder(session.clientId(), waitingSinceMs);
                WaitingSubscriptions waiting = queue.isWaitEstimated() ? estimated : exact;
                session.subscribers().values().stream()
                        .filter(subscriber ->
                                !subscriber.isShared() && subscriber.options().qos() > 0)
                        .forEach(subscriber -> waiting.add(session.owner(), subscriber.filter(), holder));
            }
        }
        Map<String, Holder> held = new HashMap<>();
        hold(exact, QueuedTopics.NONE, nowMs, held);
        hold(estimated, stored, nowMs, held);
        // What sessions on disk have queued is unknown, so everything that they subscribe to is kept.
        if (parked.count() > 0 && (isReview || parked.count() != parkedCount)) {
            hold(parked.subscriptions(), stored, nowMs, held);
        }
        if (!isReview) {
            stored.names().forEach(name -> held.merge(name, stored.holder(name), (found, known) -> known.older(found)));
        }
        limitReplaced(held, nowMs);
        parkedCount = parked.count();
        lastSweepMs = nowMs;
        nextReviewMs = isReview ? nowMs + REVIEW_MS : nextReviewMs;
        QueuedTopics wanted = QueuedTopics.of(held);
        if (!wanted.equals(stored)) {
            store(wanted);
        }
    }

    /** @param known has better times than sessions that were loaded from disk, for the names that it includes */
    private void hold(WaitingSubscriptions waiting, QueuedTopics known, long nowMs, Map<String, Holder> held) {
        waiting.receivable(pubSub).forEach((name, holder) -> {
            long knownMs = known.includes(name) ? Math.min(known.sinceMsOf(name), nowMs - MARGIN_MS) : Long.MIN_VALUE;
            Holder found = holder.since(Math.max(holder.sinceMs() - MARGIN_MS, knownMs));
            held.merge(name, found, Holder::older);
        });
    }

    /** Replaced retained messages and pages come from all topics, so no blocked topic would stop their growth. */
    private void limitReplaced(Map<String, Holder> held, long nowMs) {
        long limitMs = TimeUnit.DAYS.toMillis(TimeUnit.MILLISECONDS.toDays(nowMs) - REPLACED_DAYS);
        if (limits.expirySMax() == SessionLimits.NEVER) {
            held.values().stream()
                    .reduce(Holder::older)
                    .filter(oldest -> oldest.sinceMs() < limitMs)
                    .ifPresent(oldest ->
                            QueuedTopics.REPLACED_TOPICS.forEach(topic -> held.put(topic, oldest.since(limitMs))));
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
