package io.ternmq.broker.lease;

import io.ternmq.broker.catalog.Priority;
import io.ternmq.broker.delivery.Deadlines;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** One group's lease state and waiting requests for one topic. Shard thread only. */
final class TopicLeases {
    /** The interval for rechecking a queue owned by a pull consumer. */
    private static final long LOOK_AGAIN_MS = 500;

    /** A topic with no request from the group for this long is assumed to have no consumers. */
    private static final long CONSUMERS_GONE_MS = 600_000;

    private static final QueueLeases[] NO_QUEUES = {};

    private final Leases leases;
    private final String group;
    private final String name;
    private final OpenMessageLimit.OfGroup openMessages;
    private final ArrayDeque<LeaseWait> waiting = new ArrayDeque<>();
    private QueueLeases[] queues = NO_QUEUES;
    private int queueCount;
    private int rotation;
    private int priorityTurns;
    private long askedMs;
    private boolean news;
    private long popTimeMinMs;
    private long lookingAgainTimer = Deadlines.NONE;

    TopicLeases(Leases leases, OpenMessageLimit.OfGroup openMessages, String group, String name) {
        this.leases = leases;
        this.openMessages = openMessages;
        this.group = group;
        this.name = name;
    }

    String group() {
        return group;
    }

    String name() {
        return name;
    }

    Deadlines deadlines() {
        return leases.deadlines();
    }

    /** Returns the whole group's in-flight quota. */
    OpenMessageLimit.OfGroup openMessages() {
        return openMessages;
    }

    void asked(long nowMs) {
        askedMs = nowMs;
    }

    /** Returns whether the group has recently requested messages of the given topic. */
    boolean hasConsumersOf(String topic, long nowMs) {
        TopicLeases other = leases.topic(group, topic);
        return other != null && (!other.waiting.isEmpty() || nowMs - other.askedMs < CONSUMERS_GONE_MS);
    }

    boolean isReplicated() {
        return leases.isReplicated();
    }

    int retryMax() {
        return leases.retryMax(group);
    }

    @Nullable
    QueueLeases queue(int queueId) {
        return queueId >= 0 && queueId < queues.length ? queues[queueId] : null;
    }

    void put(QueueLeases queue) {
        if (queue.queueId() >= queues.length) {
            queues = Arrays.copyOf(queues, queue.queueId() + 1);
        }
        queues[queue.queueId()] = queue;
        queueCount++;
    }

    void remove(QueueLeases queue) {
        queues[queue.queueId()] = null;
        queueCount--;
    }

    /** Returns the number of queues with lease state. */
    int queueCount() {
        return queueCount;
    }

    List<QueueLeases> queues() {
        return Arrays.stream(queues).filter(Objects::nonNull).toList();
    }

    boolean isEmpty() {
        return waiting.isEmpty() && queues().isEmpty();
    }

    /** Returns the next starting queue, round-robin, so that no queue starves. */
    int nextRotation(int count) {
        rotation = (rotation + 1) % count;
        return rotation;
    }

    boolean isPrioritized() {
        return leases.isPrioritized(name);
    }

    /**
     * Returns whether this request is served highest priority first. Such requests are spread evenly.
     *
     * @param factor their percentage
     */
    boolean isPriorityTurn(int factor) {
        priorityTurns += factor;
        boolean isTurn = priorityTurns >= Priority.FACTOR_MAX;
        priorityTurns -= isTurn ? Priority.FACTOR_MAX : 0;
        return isTurn;
    }

    /** Returns a pop time later than that of any discarded lease, so that old handles cannot match new leases. */
    long popTimeMinMs() {
        return popTimeMinMs;
    }

    void forgotten(QueueLeases queue) {
        popTimeMinMs = Math.max(popTimeMinMs, queue.lastPopTimeMs() + 1);
    }

    ArrayDeque<LeaseWait> waiting() {
        return waiting;
    }

    /** Schedules a recheck, because a queue is owned by a pull consumer. */
    void passedOver(long nowMs) {
        if (lookingAgainTimer == Deadlines.NONE) {
            lookingAgainTimer = deadlines().schedule(this::lookAgain, nowMs + LOOK_AGAIN_MS);
        }
    }

    private void lookAgain(long nowMs) {
        lookingAgainTimer = Deadlines.NONE;
        hasNews();
    }

    /** Schedules the waiting requests, because messages may be available. */
    void hasNews() {
        if (!news) {
            news = true;
            leases.waits().cameTo(this);
        }
    }

    void newsTaken() {
        news = false;
    }

    /** Returns whether lanes affect delivery from this topic. */
    boolean usesLanes() {
        return leases.lanes().isUsed(group, name);
    }

    /** Returns whether the lane has consumers of the topic. */
    boolean isAlive(String topic, String lane) {
        return leases.lanes().isAlive(group, topic, lane);
    }

    void changed(QueueLeases queue) {
        leases.changed(queue);
    }

    /** Schedules the message's move to the dead-letter or retry topic. */
    void failed(Lease lease) {
        leases.failed(lease);
    }
}
