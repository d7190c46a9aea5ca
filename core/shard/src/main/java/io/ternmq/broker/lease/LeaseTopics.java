package io.ternmq.broker.lease;

import io.ternmq.broker.catalog.Names;
import io.ternmq.broker.catalog.Topic;
import io.ternmq.broker.claim.QueueClaim;
import io.ternmq.broker.claim.QueueClaims;
import io.ternmq.broker.command.Decision;
import io.ternmq.broker.memory.MemoryUse;
import io.ternmq.broker.record.CommittedOffset;
import io.ternmq.broker.record.ControlRecord;
import io.ternmq.broker.record.GroupDeleted;
import io.ternmq.broker.record.LeasesForgotten;
import io.ternmq.broker.record.OffsetsCommitted;
import io.ternmq.broker.record.OffsetsDeleted;
import io.ternmq.broker.record.QueueStanding;
import io.ternmq.broker.record.TopicDeleted;
import io.ternmq.broker.record.TopicPut;
import io.ternmq.broker.state.PendingProgress;
import io.ternmq.broker.state.Progress;
import io.ternmq.broker.state.ShardState;
import io.ternmq.log.CommitLog;
import io.ternmq.log.index.IndexEntries;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.agrona.collections.Int2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/** Indexes the lease state by group, topic and queue. Shard thread only. */
final class LeaseTopics {
    /** The estimated heap size of one group's lease state in one queue, excluding in-flight messages. */
    private static final int QUEUE_BYTES = 900;

    /** Memory that new queues must leave free, so that active groups can still receive messages. */
    private static final int OPEN_MESSAGES_ROOM_BYTES = 256 * OpenMessageLimit.MESSAGE_BYTES;

    private final Leases leases;
    private final CommitLog log;
    private final PendingProgress progress;
    private final QueueClaims claims;
    private final OpenMessageLimit openMessages;
    private volatile LongPredicate recent = position -> true;
    private final Map<String, Map<String, TopicLeases>> groups = new HashMap<>();
    private final Int2ObjectHashMap<List<TopicLeases>> byQueueNo = new Int2ObjectHashMap<>();
    private int queueCount;

    LeaseTopics(
            Leases leases, CommitLog log, PendingProgress progress, QueueClaims claims, OpenMessageLimit openMessages) {
        this.openMessages = openMessages;
        this.claims = claims;
        this.leases = leases;
        this.log = log;
        this.progress = progress;
    }

    @Nullable
    TopicLeases get(String group, String topic) {
        return groups.getOrDefault(group, Map.of()).get(topic);
    }

    TopicLeases getOrAdd(String group, String topic) {
        return groups.computeIfAbsent(group, name -> new HashMap<>())
                .computeIfAbsent(topic, name -> new TopicLeases(leases, openMessages.of(group), group, name));
    }

    long heapBytes() {
        return (long) QUEUE_BYTES * queueCount + (long) OpenMessageLimit.MESSAGE_BYTES * openMessages.count();
    }

    /**
     * Checks the memory needed for queues that the group does not lease yet, and limits how much the request may
     * receive.
     *
     * @throws io.ternmq.broker.command.RefusedException if the memory budget is exceeded
     */
    void admit(LeaseWait.Request request, Decision decision) {
        TopicLeases known = get(request.group(), request.topic());
        int wantedCount = Objects.requireNonNull(decision.state().topics().get(request.topic()))
                .queueCount();
        int missingCount = wantedCount - (known == null ? 0 : known.queueCount());
        int lastQueueId = wantedCount - 1;
        if (request.queueId() != LeaseWait.ANY_QUEUE) {
            missingCount = known == null || known.queue(request.queueId()) == null ? 1 : 0;
            lastQueueId = request.queueId();
        }
        if (missingCount > 0) {
            long bytes = (long) QUEUE_BYTES * missingCount + QueueClaims.growthBytes(lastQueueId);
            decision.requireMemory(MemoryUse.LEASES, bytes + OPEN_MESSAGES_ROOM_BYTES);
            decision.requireHeadroom(
                    MemoryUse.METADATA,
                    decision.state().progress().growthBytes(request.group(), request.topic(), lastQueueId));
        }
        openMessages.limitBy(decision.memory().availableWithHeadroom(MemoryUse.LEASES));
    }

    /** Returns the lease state of each group that consumes the queue. */
    List<TopicLeases> ofQueue(int queueNo) {
        return byQueueNo.getOrDefault(queueNo, List.of());
    }

    void forEach(Consumer<TopicLeases> action) {
        groups.values().forEach(topics -> topics.values().forEach(action));
    }

    Stream<TopicLeases> ofGroup(String group) {
        return groups.getOrDefault(group, Map.of()).values().stream();
    }

    void forEachQueue(Consumer<QueueLeases> action) {
        forEach(topic -> topic.queues().forEach(action));
    }

    boolean knows(QueueLeases queue) {
        return queue.topic().queue(queue.queueId()) == queue
                && get(queue.topic().group(), queue.topic().name()) == queue.topic();
    }

    /**
     * Claims the queue for leasing and returns the group's state in it, initializing the offset if there is none.
     * Returns null if a pull consumer owns the queue.
     */
    @Nullable
    QueueLeases queue(TopicLeases topicLeases, Topic topic, int queueId, boolean fromLatest, Decision decision) {
        QueueClaim claim = claims.getOrAdd(topicLeases.group(), topic.name(), queueId);
        if (!claim.lease(decision.nowMs())) {
            topicLeases.passedOver(decision.nowMs());
            return null;
        }
        QueueLeases known = topicLeases.queue(queueId);
        if (known != null) {
            return known;
        }
        int queueNo = topic.queueNo(queueId);
        long committed = progress.get(topicLeases.group(), topic.name(), queueId);
        if (committed == Progress.NONE) {
            committed = firstOffset(queueNo, fromLatest);
            CommittedOffset start = new CommittedOffset(topicLeases.group(), topic.name(), queueId, committed);
            decision.append(new OffsetsCommitted(List.of(start)));
        }
        return add(topicLeases, queueId, queueNo, committed);
    }

    /** As in RocketMQ, a group starting from the latest offset begins with the last stored message, not after it. */
    private long firstOffset(int queueNo, boolean fromLatest) {
        long first = log.queues().minOffset(queueNo);
        boolean isLate = first > 0 || !isFirstRecent(queueNo);
        return fromLatest && isLate ? Math.max(first, log.queues().maxOffset(queueNo) - 1) : first;
    }

    private boolean isFirstRecent(int queueNo) {
        IndexEntries entry = new IndexEntries(1);
        return log.queues().copy(queueNo, 0, 1, entry) == 0 || recent.test(entry.position(0));
    }

    /** Sets the test of whether a log position is recent. By default, all are. */
    void recentBy(LongPredicate newRecent) {
        recent = newRecent;
    }

    /** Restores a queue's persisted lease state. */
    void restore(QueueStanding noted, ShardState state, long nowMs) {
        Topic topic = state.topics().get(noted.topic());
        if (topic != null && topic.hasQueue(noted.queueId())) {
            int queueNo = topic.queueNo(noted.queueId());
            boolean unused = claims.getOrAdd(noted.group(), noted.topic(), noted.queueId())
                    .lease(nowMs);
            long committed = progress.get(noted.group(), noted.topic(), noted.queueId());
            TopicLeases topicLeases = getOrAdd(noted.group(), noted.topic());
            add(topicLeases, noted.queueId(), queueNo, Math.max(0, committed))
                    .restore(noted, log.queues().maxOffset(queueNo), nowMs);
        }
    }

    private QueueLeases add(TopicLeases topic, int queueId, int queueNo, long floorOffset) {
        QueueLeases queue = new QueueLeases(topic, queueId, queueNo, floorOffset);
        topic.put(queue);
        queueCount++;
        byQueueNo.computeIfAbsent(queueNo, no -> new ArrayList<>(1)).add(topic);
        progress.lease(topic.group(), topic.name(), queueId, queue);
        return queue;
    }

    /** Ends orphaned leases and evicts idle queues. */
    void sweep(ShardState state, long nowMs) {
        List<QueueLeases> all = groups.values().stream()
                .flatMap(topics -> topics.values().stream())
                .flatMap(topic -> topic.queues().stream())
                .toList();
        for (QueueLeases queue : all) {
            queue.sweep(log.queues(), name -> state.topics().get(name) != null);
            dropIfIdle(queue, nowMs);
        }
        claims.sweep(nowMs);
    }

    /** Evicts a queue whose state equals its committed offset, unless a request waits on it. */
    void dropIfIdle(QueueLeases queue, long nowMs) {
        QueueClaim claim = claim(queue);
        if (queue.isIdle() && (!claim.isLeased() || !isWaitedFor(queue.topic()))) {
            claim.endLease(queue.done(), nowMs);
            drop(queue);
            dropIfEmpty(queue.topic());
        }
    }

    private QueueClaim claim(QueueLeases queue) {
        return claims.getOrAdd(queue.topic().group(), queue.topic().name(), queue.queueId());
    }

    /** Every waiting request of a group also waits on the group's retry topic. */
    private boolean isWaitedFor(TopicLeases topic) {
        return !topic.waiting().isEmpty()
                || (Names.isRetryTopic(topic.name())
                        && waitedFor(topic.group()).findAny().isPresent());
    }

    /** Returns the group's topics that have waiting requests. */
    Stream<TopicLeases> waitedFor(String group) {
        return groups.getOrDefault(group, Map.of()).values().stream()
                .filter(topic -> !topic.waiting().isEmpty());
    }

    private void drop(QueueLeases queue) {
        TopicLeases topic = queue.topic();
        queue.forget();
        topic.remove(queue);
        queueCount--;
        progress.endLease(topic.group(), topic.name(), queue.queueId());
        List<TopicLeases> others = byQueueNo.get(queue.queueNo());
        others.remove(topic);
        if (others.isEmpty()) {
            byQueueNo.remove(queue.queueNo());
        }
    }

    private void dropIfEmpty(TopicLeases topic) {
        if (topic.isEmpty()) {
            groups.computeIfPresent(topic.group(), (group, topics) -> {
                topics.remove(topic.name());
                return topics.isEmpty() ? null : topics;
            });
            if (!groups.containsKey(topic.group())) {
                openMessages.forget(topic.group());
            }
        }
    }

    /** Applies a control record, and returns the waiting requests whose topic or group state it deleted. */
    List<LeaseWait> applied(ControlRecord record) {
        if (record instanceof LeasesForgotten forgotten) {
            TopicLeases topic = get(forgotten.group(), forgotten.topic());
            QueueLeases queue = topic == null ? null : topic.queue(forgotten.queueId());
            if (queue != null) {
                queue.topic().forgotten(queue);
                claim(queue).revoke();
                drop(queue);
                queue.topic().hasNews();
            }
        } else if (record instanceof TopicDeleted deleted) {
            claims.forgetTopic(deleted.topic());
            return drop(topic -> topic.name().equals(deleted.topic()));
        } else if (record instanceof GroupDeleted deleted) {
            claims.forgetGroup(deleted.group());
            return drop(topic -> topic.group().equals(deleted.group()));
        } else if (record instanceof OffsetsDeleted deleted) {
            forgetClaims(deleted);
            return drop(topic -> topic.group().equals(deleted.group())
                    && (deleted.topic().isEmpty() || topic.name().equals(deleted.topic())));
        } else if (record instanceof TopicPut put) {
            hasMoreQueues(put.config().name());
        }
        return List.of();
    }

    private void forgetClaims(OffsetsDeleted deleted) {
        if (deleted.topic().isEmpty()) {
            claims.forgetGroup(deleted.group());
        } else {
            claims.forgetTopic(deleted.group(), deleted.topic());
        }
    }

    /** Wakes waiting requests, because the topic was created or may have new queues. */
    private void hasMoreQueues(String name) {
        for (Map<String, TopicLeases> topics : groups.values()) {
            TopicLeases topic = topics.get(name);
            if (topic != null) {
                topic.hasNews();
            }
        }
        if (Names.isRetryTopic(name)) {
            waitedFor(Names.groupOfRetryTopic(name)).forEach(TopicLeases::hasNews);
        }
    }

    private List<LeaseWait> drop(Predicate<TopicLeases> condition) {
        List<TopicLeases> gone = groups.values().stream()
                .flatMap(topics -> topics.values().stream())
                .filter(condition)
                .toList();
        List<LeaseWait> waiting = new ArrayList<>();
        for (TopicLeases topic : gone) {
            waiting.addAll(topic.waiting());
            topic.waiting().clear();
            topic.queues().forEach(this::drop);
            dropIfEmpty(topic);
        }
        return waiting;
    }

    /**
     * Applies the action to each lease of the handle. Returns {@link LeaseAnswer#DONE} if all matched or were already
     * acknowledged, otherwise a failure status.
     */
    LeaseAnswer forEachLease(LeaseHandle handle, BiConsumer<QueueLeases, Lease> action) {
        TopicLeases topic = get(handle.queue().group(), handle.queue().topic());
        QueueLeases queue = topic == null ? null : topic.queue(handle.queue().queueId());
        LeaseAnswer answer = LeaseAnswer.DONE;
        for (long offset : handle.offsets()) {
            LeaseAnswer one = queue == null
                    ? ofIdleQueue(handle.queue(), offset)
                    : ofQueue(queue, offset, handle.popTimeMs(), action);
            answer = one == LeaseAnswer.DONE ? answer : one;
        }
        return answer;
    }

    private static LeaseAnswer ofQueue(
            QueueLeases queue, long offset, long popTimeMs, BiConsumer<QueueLeases, Lease> action) {
        Lease lease = queue.lease(offset);
        if (lease == null) {
            return offset < queue.nextOffset() ? LeaseAnswer.DONE : LeaseAnswer.UNKNOWN;
        }
        if (!lease.isOf(popTimeMs)) {
            return LeaseAnswer.TOO_LATE;
        }
        action.accept(queue, lease);
        return LeaseAnswer.DONE;
    }

    private LeaseAnswer ofIdleQueue(QueueRef queue, long offset) {
        return offset < progress.get(queue.group(), queue.topic(), queue.queueId())
                ? LeaseAnswer.DONE
                : LeaseAnswer.UNKNOWN;
    }
}
