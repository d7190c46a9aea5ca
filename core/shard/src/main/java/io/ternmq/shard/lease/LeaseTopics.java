package io.ternmq.shard.lease;

import io.ternmq.log.CommitLog;
import io.ternmq.log.index.Holes;
import io.ternmq.log.index.IndexEntries;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.limit.Overdraft;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.receive.LeaseHandle;
import io.ternmq.protocol.receive.LeaseStatus;
import io.ternmq.protocol.receive.QueueRef;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.claim.QueueClaim;
import io.ternmq.shard.claim.QueueClaims;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.FirstStarts;
import io.ternmq.shard.record.CommittedOffset;
import io.ternmq.shard.record.ControlRecord;
import io.ternmq.shard.record.GroupDeleted;
import io.ternmq.shard.record.GroupPut;
import io.ternmq.shard.record.LeasesForgotten;
import io.ternmq.shard.record.OffsetsCommitted;
import io.ternmq.shard.record.OffsetsDeleted;
import io.ternmq.shard.record.QueueLeaseState;
import io.ternmq.shard.record.QueuesTrimmed;
import io.ternmq.shard.record.TopicDeleted;
import io.ternmq.shard.record.TopicPut;
import io.ternmq.shard.state.PendingProgress;
import io.ternmq.shard.state.Progress;
import io.ternmq.shard.state.ShardState;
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

    /**
     * The memory that must remain free when a group starts to lease more queues, so that active groups can still
     * receive messages.
     */
    private static final int IN_FLIGHT_RESERVE_BYTES = 256 * InFlightLimit.MESSAGE_BYTES;

    private final Leases leases;
    private final CommitLog log;
    private final PendingProgress progress;
    private final QueueClaims claims;
    private final InFlightLimit inFlight;
    private final OrderBarriers barriers;
    private final Overdraft overdraft = new Overdraft();
    private volatile LongPredicate recent = position -> true;
    private final Map<String, Map<String, TopicLeases>> groups = new HashMap<>();
    private final Int2ObjectHashMap<List<TopicLeases>> byQueueNo = new Int2ObjectHashMap<>();
    private int queueCount;

    LeaseTopics(
            Leases leases,
            CommitLog log,
            PendingProgress progress,
            QueueClaims claims,
            InFlightLimit inFlight,
            OrderBarriers barriers) {
        this.barriers = barriers;
        this.inFlight = inFlight;
        this.claims = claims;
        this.leases = leases;
        this.log = log;
        this.progress = progress;
    }

    @Nullable
    TopicLeases get(String group, String topic) {
        return groups.getOrDefault(group, Map.of()).get(topic);
    }

    @Nullable
    QueueLeases get(QueueRef queue) {
        TopicLeases topic = get(queue.group(), queue.topic());
        return topic == null ? null : topic.queue(queue.queueId());
    }

    TopicLeases getOrAdd(String group, String topic) {
        return groups.computeIfAbsent(group, name -> new HashMap<>())
                .computeIfAbsent(topic, name -> new TopicLeases(leases, inFlight.of(group), group, name));
    }

    long heapBytes() {
        return (long) QUEUE_BYTES * queueCount
                + (long) InFlightLimit.MESSAGE_BYTES * inFlight.count()
                + (long) InFlightLimit.PARKED_KEY_BYTES * inFlight.keyCount();
    }

    /**
     * Checks the memory needed for queues that the group does not lease yet, and limits how much the request may
     * receive.
     *
     * @throws io.ternmq.protocol.request.RejectedException if the memory budget is exceeded
     */
    void admit(LeasePoll.Request request, Decision decision) {
        TopicLeases known = get(request.group(), request.topic());
        int wantedCount = Objects.requireNonNull(decision.state().topics().get(request.topic()))
                .queueCount();
        int missingCount = wantedCount - (known == null ? 0 : known.queueCount());
        int lastQueueId = wantedCount - 1;
        if (request.queueId() != LeasePoll.ANY_QUEUE) {
            missingCount = known == null || known.queue(request.queueId()) == null ? 1 : 0;
            lastQueueId = request.queueId();
        }
        if (missingCount > 0) {
            long bytes = (long) QUEUE_BYTES * missingCount + QueueClaims.growthBytes(lastQueueId);
            decision.requireMemory(MemoryUse.LEASES, bytes + IN_FLIGHT_RESERVE_BYTES);
            decision.memory().disown(MemoryUse.LEASES, decision.owner(), IN_FLIGHT_RESERVE_BYTES);
            decision.requireHeadroom(
                    MemoryUse.METADATA,
                    decision.state().progress().growthBytes(request.group(), request.topic(), lastQueueId));
        }
        long freeBytes = decision.memory().availableWithHeadroom(MemoryUse.LEASES);
        inFlight.limitBy(overdraft.availableBytes(decision.memory().budget(), heapBytes(), freeBytes));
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

    private Stream<TopicLeases> all() {
        return groups.values().stream().flatMap(topics -> topics.values().stream());
    }

    void forEachQueue(Consumer<QueueLeases> action) {
        forEach(topic -> topic.queues().forEach(action));
    }

    boolean contains(QueueLeases queue) {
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
            topicLeases.scheduleRecheck(decision.nowMs());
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
            FirstStarts.onOffsets(decision, List.of(start), FirstStarts.FirstOffset.START);
            decision.append(new OffsetsCommitted(List.of(start)));
        }
        return add(topicLeases, queueId, queueNo, committed);
    }

    /**
     * Returns the offset at which a new group starts. As in RocketMQ, "latest" means the last stored message, not the
     * offset after it.
     */
    private long firstOffset(int queueNo, boolean fromLatest) {
        long first = log.queues().minOffset(queueNo);
        boolean isLate = first > 0 || !isFirstRecent(queueNo);
        return fromLatest && isLate ? Math.max(first, Holes.lastMessage(log.queues(), queueNo)) : first;
    }

    private boolean isFirstRecent(int queueNo) {
        IndexEntries entry = new IndexEntries(1);
        return log.queues().copy(queueNo, 0, 1, entry) == 0 || recent.test(entry.position(0));
    }

    /** Sets the predicate that tests whether a log position is recent. By default, every position is recent. */
    void setRecencyTest(LongPredicate newRecent) {
        recent = newRecent;
    }

    /** Restores a queue's persisted lease state. */
    void restore(QueueLeaseState persisted, ShardState state, long nowMs) {
        Topic topic = state.topics().get(persisted.topic());
        if (topic != null && topic.hasQueue(persisted.queueId())) {
            int queueNo = topic.queueNo(persisted.queueId());
            var _ = claims.getOrAdd(persisted.group(), persisted.topic(), persisted.queueId())
                    .lease(nowMs);
            long committed = progress.get(persisted.group(), persisted.topic(), persisted.queueId());
            TopicLeases topicLeases = getOrAdd(persisted.group(), persisted.topic());
            add(topicLeases, persisted.queueId(), queueNo, Math.max(0, committed))
                    .restore(persisted, log.queues().highWatermark(queueNo), nowMs);
        }
    }

    private QueueLeases add(TopicLeases topic, int queueId, int queueNo, long floorOffset) {
        QueueLeases queue = new QueueLeases(topic, queueId, queueNo, floorOffset);
        topic.put(queue);
        queueCount++;
        byQueueNo.computeIfAbsent(queueNo, no -> new ArrayList<>(1)).add(topic);
        progress.lease(topic.group(), topic.name(), queueId, queue);
        barriers.onOffset(queue);
        return queue;
    }

    /** Ends the leases whose message or target topic was deleted, and evicts idle queues. */
    void sweep(ShardState state, long nowMs) {
        List<QueueLeases> all = all().flatMap(topic -> topic.queues().stream()).toList();
        for (QueueLeases queue : all) {
            queue.sweep(log.queues(), name -> state.topics().get(name) != null);
            dropIfIdle(queue, nowMs);
        }
        claims.sweep(nowMs);
    }

    /**
     * Immediately ends the leases of deleted messages. Such leases could block their ordering keys, and they count
     * against the queue's in-flight limit.
     */
    void trimmed(QueuesTrimmed trimmed, ShardState state) {
        Topic topic = Objects.requireNonNull(state.topics().get(trimmed.topic()));
        for (QueuesTrimmed.First first : trimmed.queues()) {
            for (TopicLeases ofGroup : ofQueue(topic.queueNo(first.queueId()))) {
                Objects.requireNonNull(ofGroup.queue(first.queueId()))
                        .sweep(log.queues(), name -> state.topics().get(name) != null);
            }
        }
    }

    /**
     * Evicts a queue's lease state if it can be rebuilt from the committed offset and no request is waiting on the
     * queue.
     */
    void dropIfIdle(QueueLeases queue, long nowMs) {
        QueueClaim claim = claim(queue);
        if (queue.isIdle() && (!claim.isLeased() || !isWaitedFor(queue.topic()))) {
            claim.endLease(queue.acknowledged(), nowMs);
            drop(queue);
            dropIfEmpty(queue.topic());
        }
    }

    private QueueClaim claim(QueueLeases queue) {
        return claims.getOrAdd(queue.topic().group(), queue.topic().name(), queue.queueId());
    }

    /** Returns whether any request waits on the topic. For a retry topic, every waiting request of the group counts. */
    private boolean isWaitedFor(TopicLeases topic) {
        return !topic.waiting().isEmpty()
                || (Names.isRetryTopic(topic.name())
                        && waitedFor(topic.group()).findAny().isPresent());
    }

    /** Returns the group's topics that have waiting requests. */
    Stream<TopicLeases> waitedFor(String group) {
        return ofGroup(group).filter(topic -> !topic.waiting().isEmpty());
    }

    private void drop(QueueLeases queue) {
        TopicLeases topic = queue.topic();
        barriers.onOffset(queue);
        queue.clear();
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
                inFlight.remove(topic.group());
            }
        }
    }

    /**
     * Applies a control record. If the record deletes a topic or a group's state, returns the requests that were
     * waiting on it.
     */
    List<LeasePoll> applied(ControlRecord record) {
        if (record instanceof LeasesForgotten forgotten) {
            QueueLeases queue = get(new QueueRef(forgotten.group(), forgotten.topic(), forgotten.queueId()));
            if (queue != null) {
                queue.topic().onLeasesDiscarded(queue);
                claim(queue).revoke();
                drop(queue);
                queue.topic().signal();
            }
        } else if (record instanceof TopicDeleted deleted) {
            claims.removeTopic(deleted.topic());
            return drop(topic -> topic.name().equals(deleted.topic()));
        } else if (record instanceof GroupDeleted deleted) {
            claims.removeGroup(deleted.group());
            return drop(topic -> topic.group().equals(deleted.group()));
        } else if (record instanceof OffsetsDeleted deleted) {
            removeClaims(deleted);
            return drop(topic -> topic.group().equals(deleted.group())
                    && (deleted.topic().isEmpty() || topic.name().equals(deleted.topic())));
        } else if (record instanceof GroupPut put) {
            waitedFor(put.config().name()).forEach(TopicLeases::signal); // its isolation level may have changed
        } else if (record instanceof TopicPut put) {
            onTopicChanged(put.config().name());
        }
        return List.of();
    }

    private void removeClaims(OffsetsDeleted deleted) {
        if (deleted.topic().isEmpty()) {
            claims.removeGroup(deleted.group());
        } else {
            claims.removeTopic(deleted.group(), deleted.topic());
        }
    }

    /** Wakes waiting requests, because the topic was created or may have new queues. */
    private void onTopicChanged(String name) {
        for (Map<String, TopicLeases> topics : groups.values()) {
            TopicLeases topic = topics.get(name);
            if (topic != null) {
                topic.signal();
            }
        }
        if (Names.isRetryTopic(name)) {
            waitedFor(Names.groupOfRetryTopic(name)).forEach(TopicLeases::signal);
        }
    }

    private List<LeasePoll> drop(Predicate<TopicLeases> condition) {
        List<TopicLeases> removed = all().filter(condition).toList();
        List<LeasePoll> waiting = new ArrayList<>();
        for (TopicLeases topic : removed) {
            waiting.addAll(topic.waiting());
            topic.waiting().clear();
            topic.queues().forEach(this::drop);
            dropIfEmpty(topic);
        }
        return waiting;
    }

    /**
     * Applies the action to each lease of the handle. Returns {@link LeaseStatus#DONE} if each message is still leased
     * under this handle or was already acknowledged. Otherwise returns a failure status.
     *
     * @param firstReusedOffset from this offset on, the handle names messages that no longer exist
     */
    LeaseStatus forEachLease(LeaseHandle handle, long firstReusedOffset, BiConsumer<QueueLeases, MessageLease> action) {
        QueueLeases queue = get(handle.queue());
        LeaseStatus status = LeaseStatus.DONE;
        for (long offset : handle.offsets()) {
            if (offset >= firstReusedOffset) {
                status = LeaseStatus.UNKNOWN;
                continue;
            }
            LeaseStatus leaseStatus = queue == null
                    ? statusInIdleQueue(handle.queue(), offset)
                    : ofQueue(queue, offset, handle.popTimeMs(), action);
            status = leaseStatus == LeaseStatus.DONE ? status : leaseStatus;
        }
        return status;
    }

    private static LeaseStatus ofQueue(
            QueueLeases queue, long offset, long popTimeMs, BiConsumer<QueueLeases, MessageLease> action) {
        MessageLease messageLease = queue.lease(offset);
        if (messageLease == null) {
            return offset < queue.nextOffset() ? LeaseStatus.DONE : LeaseStatus.UNKNOWN;
        }
        if (!messageLease.matches(popTimeMs)) {
            return LeaseStatus.TOO_LATE;
        }
        action.accept(queue, messageLease);
        return LeaseStatus.DONE;
    }

    private LeaseStatus statusInIdleQueue(QueueRef queue, long offset) {
        return offset < progress.get(queue.group(), queue.topic(), queue.queueId())
                ? LeaseStatus.DONE
                : LeaseStatus.UNKNOWN;
    }
}
