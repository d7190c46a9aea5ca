package io.ternmq.mqtt.session;

import io.ternmq.admin.NameEscaping;
import io.ternmq.protocol.mqtt.TopicFilter;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.request.Callback;
import io.ternmq.pubsub.AtomicBatch;
import io.ternmq.pubsub.HomeRows;
import io.ternmq.pubsub.PubSub;
import io.ternmq.pubsub.QueuedTopics;
import java.util.Collection;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;

/**
 * Keeps retention from deleting the messages that sessions have queued, by maintaining the row of {@link QueuedTopics}.
 * A topic is added within seconds, and removed at the next review. Event loop only.
 */
final class QueueRetention {
    /** Shorter backlogs are not recorded, so that clients that keep up cause no writes. */
    private static final long WAITING_MS_MIN = 2_000;

    /** Covers the time between storing a message and queuing it. */
    private static final long MARGIN_MS = 60_000;

    private static final long REVIEW_MS = 10_000;

    private final PubSub pubSub;
    private final ParkedSessions parked;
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
        long sinceMs = isReview ? Long.MAX_VALUE : stored.sinceMs();
        Set<String> names = new HashSet<>(isReview ? Set.of() : stored.names());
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
                sinceMs = Math.min(sinceMs, waitingSinceMs - MARGIN_MS);
                session.subscribers().values().stream()
                        .filter(subscriber ->
                                !subscriber.isShared() && subscriber.options().qos() > 0)
                        .forEach(subscriber -> add(subscriber.filter(), names));
            }
        }
        // What sessions on disk have queued is unknown, so everything that they subscribe to is kept.
        if (parked.count() > 0) {
            sinceMs = Math.min(sinceMs, Math.min(stored.sinceMs(), parked.firstParkedMs() - MARGIN_MS));
            names.addAll(parked.topics());
        }
        lastSweepMs = nowMs;
        nextReviewMs = isReview ? nowMs + REVIEW_MS : nextReviewMs;
        if (!names.isEmpty()) {
            names.addAll(pubSub.mapping().commonTopics());
        }
        QueuedTopics wanted = names.isEmpty() ? QueuedTopics.NONE : new QueuedTopics(sinceMs, names);
        if (!wanted.equals(stored)) {
            store(wanted);
        }
    }

    /** Adds the topic of a filter to a set of limited size. */
    static void add(TopicFilter filter, Set<String> names) {
        if (names.size() <= QueuedTopics.NAMES_MAX && !filter.levels().get(0).equals("$SYS")) {
            String topic = Objects.requireNonNullElse(filter.brokerTopic(), QueuedTopics.ALL);
            names.add(topic.length() <= NameEscaping.STORED_CHARS_MAX ? topic : Names.DEVICES_TOPIC);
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
