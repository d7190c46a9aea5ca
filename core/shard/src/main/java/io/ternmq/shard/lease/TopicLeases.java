package io.ternmq.shard.lease;

import io.ternmq.protocol.attribute.Priority;
import io.ternmq.protocol.window.FairKeys;
import io.ternmq.shard.delivery.Deadlines;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** One group's lease state and waiting requests for one topic. Shard thread only. */
final class TopicLeases {
    /** The interval for rechecking a queue owned by a pull consumer. */
    private static final long RECHECK_MS = 500;

    /** A topic with no request from the group for this long is assumed to have no consumers. */
    private static final long CONSUMER_TIMEOUT_MS = 600_000;

    private static final QueueLeases[] NO_QUEUES = {};

    private final Leases leases;
    private final String group;
    private final String name;
    private final InFlightLimit.GroupQuota inFlight;
    private final ArrayDeque<LeasePoll> waiting = new ArrayDeque<>();
    private QueueLeases[] queues = NO_QUEUES;
    private int queueCount;
    private int rotation;
    private int priorityTurns;
    private long lastRequestMs;
    private boolean signalled;
    private long popTimeMinMs;
    private long recheckTimer = Deadlines.NONE;
    private @Nullable OrderBarrier barrier;

    TopicLeases(Leases leases, InFlightLimit.GroupQuota inFlight, String group, String name) {
        this.leases = leases;
        this.inFlight = inFlight;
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
    InFlightLimit.GroupQuota inFlight() {
        return inFlight;
    }

    void onRequest(long nowMs) {
        lastRequestMs = nowMs;
    }

    /** Returns whether the group has recently requested messages of the given topic. */
    boolean hasConsumersOf(String topic, long nowMs) {
        TopicLeases other = leases.topic(group, topic);
        return other != null && (!other.waiting.isEmpty() || nowMs - other.lastRequestMs < CONSUMER_TIMEOUT_MS);
    }

    boolean isReplicated() {
        return leases.isReplicated();
    }

    GroupIndex index() {
        return leases.index(group);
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
        rotation = (rotation + 1) % Math.max(1, count);
        return rotation;
    }

    /** Makes the next request begin with a queue that the last one has passed over, if there is one. */
    void resumeAt(@Nullable QueueLeases passedOver) {
        if (passedOver != null) {
            rotation = passedOver.queueId() - 1;
        }
    }

    boolean isPrioritized() {
        return leases.isPrioritized(name);
    }

    /**
     * Returns whether this request should read the queues in priority order rather than round-robin. Such requests are
     * spread evenly among all requests.
     *
     * @param factor the percentage of requests to serve that way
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

    void onLeasesDiscarded(QueueLeases queue) {
        popTimeMinMs = Math.max(popTimeMinMs, queue.lastPopTimeMs() + 1);
    }

    ArrayDeque<LeasePoll> waiting() {
        return waiting;
    }

    /** Schedules a recheck: the group is paused, or messages are left to a pull consumer or to another filter. */
    void scheduleRecheck(long nowMs) {
        if (recheckTimer == Deadlines.NONE) {
            recheckTimer = deadlines().schedule(this::recheck, nowMs + RECHECK_MS);
        }
    }

    private void recheck(long nowMs) {
        recheckTimer = Deadlines.NONE;
        signal();
    }

    /** Schedules the waiting requests, because messages may be available. */
    void signal() {
        if (!signalled) {
            signalled = true;
            leases.waits().schedule(this);
        }
    }

    void clearSignal() {
        signalled = false;
    }

    /** @param newBarrier the barrier to notify of the group's progress; null while it holds nothing */
    void setBarrier(@Nullable OrderBarrier newBarrier) {
        barrier = newBarrier;
    }

    /** Called when the group has read, skipped or finished a queue's message. */
    void onProgress(int queueId, long offset) {
        if (barrier != null) {
            barrier.onProgress(queueId, offset);
        }
    }

    /** Returns null unless the group is fair. */
    @Nullable
    FairKeys fairKeys() {
        return leases.fairGroups().get(group);
    }

    boolean hasFences() {
        return leases.hasFences(name);
    }

    boolean usesLanes() {
        return leases.lanes().isUsed(group, name);
    }

    boolean isAlive(String topic, String lane) {
        return leases.lanes().isAlive(group, topic, lane);
    }

    void changed(QueueLeases queue) {
        leases.changed(queue);
    }

    /** Schedules the message's move to the dead-letter or retry topic. */
    void failed(MessageLease messageLease) {
        leases.failed(messageLease);
    }

    /** Returns the group's other topics that can hold messages with this one's ordering keys. */
    List<TopicLeases> sharingKeys() {
        return leases.sharingKeys(this);
    }
}
