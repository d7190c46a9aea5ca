package io.ternmq.shard.lease;

import io.ternmq.admin.common.DiscardCounts;
import io.ternmq.admin.problem.Limits;
import io.ternmq.log.CommitLog;
import io.ternmq.log.index.QueueIndex;
import io.ternmq.protocol.member.Connection;
import io.ternmq.protocol.message.MessageExpiry;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.partition.Unfinished;
import io.ternmq.protocol.receive.ChangedLease;
import io.ternmq.protocol.receive.LeaseHandle;
import io.ternmq.protocol.receive.LeaseStatus;
import io.ternmq.protocol.receive.Ordering;
import io.ternmq.protocol.receive.QueueRef;
import io.ternmq.protocol.receive.Settlement;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.window.KeyLag;
import io.ternmq.shard.catalog.EpochPage;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.claim.QueueClaims;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.InternalCommand;
import io.ternmq.shard.command.Outcome;
import io.ternmq.shard.command.StateCommand;
import io.ternmq.shard.delivery.Deadlines;
import io.ternmq.shard.permit.PermitLender;
import io.ternmq.shard.permit.ShardPermits;
import io.ternmq.shard.record.CommittedOffset;
import io.ternmq.shard.record.ControlRecord;
import io.ternmq.shard.record.LeasesChanged;
import io.ternmq.shard.record.OffsetsCommitted;
import io.ternmq.shard.record.QueuesTrimmed;
import io.ternmq.shard.retry.SendBackCopier;
import io.ternmq.shard.state.PendingProgress;
import io.ternmq.shard.state.ShardState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** All leases of a shard. Any thread may create the commands; everything else is for the shard thread only. */
public final class Leases {
    /** Idle queues are evicted at this interval. */
    private static final long SWEEP_INTERVAL_MS = 60_000;

    /**
     * The maximum number of in-flight messages examined for one listing. It is limited because a listing blocks the
     * shard thread.
     */
    private static final int LISTED_MAX = 20_000;

    private final ShardState state;
    private final boolean isReplicated;
    private final Deadlines deadlines;
    private final LeaseTopics topics;
    private final OrderBarriers barriers;
    private final ReceiveAttemptCache receiveAttemptCache = new ReceiveAttemptCache();
    private final ReaderAdmission readers;
    private final Lanes lanes;
    private final FairGroups fairGroups;
    private final InFlightLimit inFlight;
    private final FailedMessages failedMessages;
    private final InFlightOverflow overflow;
    private final PendingProgress progress;
    private final LeasePolls waits;
    private final QueueIndex queues;
    private final RoutingReader routing;
    private List<QueueLeases> changed = new ArrayList<>();
    private long sweepMs;

    /**
     * Creates an instance without leases; {@link #begin} restores the persisted ones.
     *
     * @param inFlightMax the in-flight message limit across all groups
     * @param isReplicated whether another node takes over after a crash while consumers keep running; see
     *     {@link LeaseJournal}
     */
    public Leases(
            CommitLog log,
            ShardState state,
            PendingProgress progress,
            QueueClaims claims,
            int inFlightMax,
            boolean isReplicated,
            Limits limits,
            DiscardCounts discards) {
        this.isReplicated = isReplicated;
        this.state = state;
        this.progress = progress;
        this.queues = log.queues();
        this.routing = new RoutingReader(log);
        this.deadlines = new Deadlines();
        this.inFlight = new InFlightLimit(inFlightMax, log.recordBytesMax(), limits);
        this.barriers = new OrderBarriers(this, log.queues(), progress);
        this.topics = new LeaseTopics(this, log, progress, claims, inFlight, barriers);
        this.fairGroups = new FairGroups(state, topics, deadlines, routing, limits);
        this.readers = new ReaderAdmission(topics, claims);
        this.lanes = new Lanes(deadlines, this::laneEnded);
        this.waits = new LeasePolls(
                topics,
                lanes,
                deadlines,
                new MessageSelector(log, topics, fairGroups, barriers, receiveAttemptCache, discards),
                limits);
        this.failedMessages = new FailedMessages(log, state);
        this.overflow = new InFlightOverflow(state, inFlight);
    }

    // ---------------------------------------------------------------- any thread

    /**
     * Sets the predicate that tests whether a log position is recent. If a queue's first message is recent, a new group
     * starts at that message even if it asked for the latest offset.
     */
    public void setRecencyTest(LongPredicate recent) {
        topics.setRecencyTest(recent);
    }

    /** Makes ordered consumers wait for the other shards too, after a topic's partition count has changed. */
    public void setPeerProgress(PeerProgress peers) {
        barriers.setPeers(peers);
    }

    /** Makes the limits of fair keys hold across shards. Call before the shard starts. */
    public void setPermitLender(PermitLender lender, Collection<GroupConfig> groups) {
        fairGroups.setLender(lender, groups);
    }

    /** See {@link ShardPermits#joinCensus}. */
    public Command joinCensus(String group, long censusId, Outcome<Boolean> outcome) {
        return StateCommand.read(outcome, d -> {
            fairGroups.refresh(group, d.nowMs());
            return fairGroups.permits().joinCensus(group, censusId);
        });
    }

    /** See {@link ShardPermits#stalls}. */
    public Map<String, String> permitStalls() {
        return fairGroups.permits().stalls();
    }

    /** Responds to another shard's {@link PeerProgress}, with one element for each epoch. */
    public Command findUnfinished(String group, String topic, List<Integer> epochs, Outcome<List<Unfinished>> outcome) {
        return StateCommand.read(outcome, d -> barriers.report(group, topic, epochs, state));
    }

    /** Acknowledges the messages still held under the handle. */
    public Command acknowledge(LeaseHandle handle, Outcome<LeaseStatus> outcome) {
        return StateCommand.write(outcome, d -> acknowledge(handle, d));
    }

    /**
     * Changes a lease's deadline, to extend processing or to schedule redelivery.
     *
     * @param invisibleMs from now; at least 1
     * @param outcome receives the status and the new pop time, which invalidates earlier handles
     */
    public Command change(LeaseHandle handle, long invisibleMs, Outcome<ChangedLease> outcome) {
        return StateCommand.write(outcome, d -> change(handle, invisibleMs, d));
    }

    /** Like {@link #change}, but the handle stays valid, and its pop time is the result. */
    public Command extend(LeaseHandle handle, long invisibleMs, Outcome<ChangedLease> outcome) {
        return StateCommand.write(outcome, d -> {
            long[] popTimeMs = {0};
            LeaseStatus status = settle(handle, d, (queue, messageLease) -> {
                messageLease.heartbeat(d.nowMs());
                messageLease.extend(d.nowMs() + invisibleMs, deadlines);
                queue.markDirty();
                popTimeMs[0] = handle.popTimeMs();
            });
            return new ChangedLease(status, popTimeMs[0]);
        });
    }

    /**
     * Nacks a message for retry after a delay. With a long delay, the message moves to disk and returns through the
     * group's retry topic, and the handle becomes invalid. After its last attempt, the message is dead-lettered.
     *
     * @param outcome as for {@link #change}
     */
    public Command nack(LeaseHandle handle, Settlement.Retried retried, Outcome<ChangedLease> outcome) {
        return StateCommand.write(outcome, d -> {
            if (retried.attempt() == Settlement.Retried.COUNTED_BY_QUEUE) {
                return renew(handle, 1, d, (queue, lease) -> nackCounted(queue, lease, retried, d.nowMs()));
            }
            if (retried.attempt()
                    <= Math.max(retried.retryMax(), retryMax(handle.queue().group()))) {
                return nack(handle, retried, d);
            }
            String failure = SendBackCopier.Options.oneLine(retried.failure());
            return renew(handle, retried.delayMs(), d, (queue, lease) -> queue.deadLetter(lease, failure));
        });
    }

    private void nackCounted(QueueLeases queue, MessageLease lease, Settlement.Retried retried, long nowMs) {
        String name = queue.topic().group();
        GroupConfig group = Objects.requireNonNullElseGet(state.groups().get(name), () -> GroupConfig.of(name));
        int attempt = lease.attempts() + failedMessages.earlierAttempts(lease);
        if (attempt > Math.max(group.retryMax(), lease.retryMax())) {
            queue.deadLetter(lease, SendBackCopier.Options.oneLine(retried.failure()));
            return;
        }
        long delayMs = retried.delayMs() == Settlement.Retried.GROUP_DELAY
                ? Math.max(1, group.retryPolicy().delayMs(Math.max(0, attempt - 1)))
                : retried.delayMs();
        lease.renew(nowMs, nowMs + delayMs, deadlines);
        queue.noteFailure(lease, retried.failure());
        queue.retryLater(lease, delayMs);
    }

    /** Nacks messages as {@link Settlement.RetriedInPlace} describes. */
    public Command nackInPlace(LeaseHandle handle, Outcome<LeaseStatus> outcome) {
        return StateCommand.write(outcome, d -> {
            String name = handle.queue().group();
            GroupConfig group = Objects.requireNonNullElseGet(state.groups().get(name), () -> GroupConfig.of(name));
            return settle(handle, d, (queue, lease) -> {
                lease.onNacked();
                if (lease.isExhausted(group.retryMax())) {
                    queue.deadLetter(lease, "");
                } else {
                    long delayMs = group.retryPolicy().delayMs(Math.max(0, lease.attempts() - 1));
                    lease.renew(d.nowMs(), d.nowMs() + Math.max(1, delayMs), deadlines);
                    queue.markDirty();
                }
            });
        });
    }

    /**
     * Releases messages that never reached the consumer. They are redelivered after the delay, and this delivery does
     * not count as an attempt.
     */
    public Command revertDelivery(LeaseHandle handle, long delayMs, Outcome<LeaseStatus> outcome) {
        return StateCommand.write(
                outcome,
                d -> settle(
                        handle, d, (queue, messageLease) -> queue.revertDelivery(messageLease, d.nowMs() + delayMs)));
    }

    /**
     * Releases messages that never reached the consumer, because one has an ordering key, and orders the topic's
     * queues.
     */
    Command orderByKey(String group, String topic, List<LeaseHandle> handles) {
        return StateCommand.write(Outcome.ignored(), d -> {
            for (LeaseHandle handle : handles) {
                LeaseStatus _ = settle(handle, d, QueueLeases::revertAndRefund);
            }
            TopicLeases found = topics.get(group, topic);
            if (found != null) {
                found.queues().forEach(queue -> queue.applyRules(Ordering.KEYS, routing));
            }
            return true;
        });
    }

    /**
     * Reserves leased messages for the consumers of another topic. This is needed because all topics of a group share
     * one retry topic. The messages become available immediately, and this delivery does not count as an attempt.
     */
    public Command reserveForTopic(LeaseHandle handle, String topic, Outcome<LeaseStatus> outcome) {
        return StateCommand.write(
                outcome,
                d -> settle(handle, d, (queue, messageLease) -> queue.reserveForTopic(messageLease, topic, d.nowMs())));
    }

    /** Leaves leased messages to members with another filter. This delivery does not count as an attempt. */
    public Command decline(LeaseHandle handle, Declined filter, Outcome<LeaseStatus> outcome) {
        return StateCommand.write(outcome, d -> settle(handle, d, (queue, lease) -> queue.decline(lease, filter)));
    }

    /** Dead-letters leased messages without counting this delivery as an attempt. */
    public Command deadLetterUndelivered(LeaseHandle handle, Outcome<LeaseStatus> outcome) {
        return StateCommand.write(
                outcome,
                d -> settle(handle, d, (queue, messageLease) -> queue.deadLetterUndelivered(messageLease, d.nowMs())));
    }

    /** Dead-letters leased messages that are past their expiry time, and were therefore not sent. */
    public Command deadLetterExpired(LeaseHandle handle, Outcome<LeaseStatus> outcome) {
        return StateCommand.write(
                outcome,
                d -> settle(handle, d, (queue, lease) -> {
                    queue.window().refund(lease);
                    lease.setFailure(MessageExpiry.FAILURE);
                    queue.deadLetterUndelivered(lease, d.nowMs());
                }));
    }

    /**
     * Dead-letters messages at their consumer's request, counting this attempt.
     *
     * @param failure a one-line reason, or empty
     */
    public Command deadLetter(LeaseHandle handle, String failure, Outcome<LeaseStatus> outcome) {
        return StateCommand.write(
                outcome, d -> settle(handle, d, (queue, messageLease) -> queue.deadLetter(messageLease, failure)));
    }

    /**
     * Removes a member from all its lanes. Its leases remain valid until they end.
     *
     * @param member the {@link LaneMember#name} used in its requests
     * @param outcome always receives true
     */
    public Command leave(String group, String member, Outcome<Boolean> outcome) {
        return StateCommand.read(outcome, d -> {
            lanes.leave(group, member);
            return true;
        });
    }

    /**
     * Removes a member from one lane of one topic. Its leases remain valid until they end.
     *
     * @param outcome always receives true
     */
    public Command leaveLane(String group, String topic, LaneMember member, Outcome<Boolean> outcome) {
        return StateCommand.read(outcome, d -> {
            lanes.leave(group, topic, member);
            return true;
        });
    }

    /**
     * Assigns a queue to a pull consumer. The queue is taken from another pull consumer immediately, and from lease
     * consumers once they are inactive.
     *
     * @param outcome whether the member now owns the queue; if not, it may retry shortly
     */
    public Command assignToReader(QueueRef queue, Connection member, Outcome<Boolean> outcome) {
        return StateCommand.read(outcome, d -> readers.assign(queue, member, d));
    }

    /**
     * Immediately redelivers the messages that were leased when the shard shut down or crashed. Use this only if their
     * consumers are known to be gone.
     *
     * @param outcome always receives true
     */
    public Command releaseHeld(Outcome<Boolean> outcome) {
        return StateCommand.read(outcome, d -> {
            topics.forEachQueue(QueueLeases::releaseHeld);
            return true;
        });
    }

    /**
     * Stops delivery until the next start. Call this before closing connections. If a response were lost on a closing
     * connection, its messages would stay invisible until their leases expire.
     */
    public Command stopDelivery(Outcome<Boolean> outcome) {
        return StateCommand.read(outcome, d -> {
            waits.stop();
            return true;
        });
    }

    /** Changes the in-flight message limit across all groups. Thread-safe. */
    public void setInFlightMax(int inFlightMax) {
        inFlight.setCountMax(inFlightMax);
    }

    /** Lists up to {@code countMax} in-flight messages of a group in the wanted topics, oldest delivery first. */
    public Command list(String group, Predicate<String> isWanted, int countMax, Outcome<List<LeaseSnapshot>> outcome) {
        return StateCommand.read(
                outcome,
                d -> topics.ofGroup(group)
                        .filter(topic -> isWanted.test(topic.name()))
                        .flatMap(topic -> topic.queues().stream())
                        .flatMap(QueueLeases::open)
                        .filter(lease -> !lease.queue().window().isFair() || !lease.isUndelivered())
                        .limit(LISTED_MAX)
                        .sorted(Comparator.comparingLong(MessageLease::deliveredMs))
                        .limit(countMax)
                        .map(MessageLease::view)
                        .toList());
    }

    /** Lists up to {@code countMax} fair keys of a group across all topics, largest lag first. */
    public Command listFairKeys(String group, int countMax, Outcome<List<KeyLag>> outcome) {
        return StateCommand.read(outcome, d -> fairGroups.largest(group, countMax, d.nowMs()));
    }

    /** A delivered message for which later ones with its ordering key wait. */
    public record BlockingLease(
            LeaseSnapshot lease,
            int queueNo,
            long waitingCount,
            @Nullable String failure) {}

    /** Lists up to {@code countMax} blocking messages of a group in the wanted topics, longest backlog first. */
    public Command listBlocking(
            String group, Predicate<String> isWanted, int countMax, Outcome<List<BlockingLease>> outcome) {
        return StateCommand.read(
                outcome,
                d -> topics.ofGroup(group)
                        .filter(topic -> isWanted.test(topic.name()))
                        .flatMap(topic -> topic.queues().stream())
                        .flatMap(QueueLeases::blocking)
                        .limit(LISTED_MAX)
                        .sorted(Comparator.comparingLong(BlockingLease::waitingCount)
                                .reversed())
                        .limit(countMax)
                        .toList());
    }

    /**
     * A group's progress at one message, at one moment.
     *
     * @param isDelivered whether the group has received or skipped it
     * @param lease null unless it is in flight
     */
    public record MessageProgress(
            boolean isDelivered, @Nullable LeaseSnapshot lease) {}

    /**
     * Looks up a group's progress at a message. Reads the leases and the committed offset in one step, because a commit
     * drops the leases of an idle queue.
     */
    public Command find(QueueRef queue, long offset, Outcome<MessageProgress> outcome) {
        return StateCommand.read(outcome, d -> find(queue, offset));
    }

    /**
     * Acknowledges an in-flight message without its receipt handle. Changes nothing if the message is not in flight.
     *
     * @param outcome receives the progress before the change
     */
    public Command skip(QueueRef queue, long offset, Outcome<MessageProgress> outcome) {
        return StateCommand.write(outcome, d -> {
            QueueLeases leases = topics.get(queue);
            if (leases != null && isParked(leases, offset)) {
                throw new RejectedException(
                        ErrorCode.ILLEGAL,
                        "offset: " + offset + " is parked with its key (expected: a delivered message)");
            }
            MessageProgress before = find(queue, offset);
            MessageLease lease = leases == null ? null : leases.lease(offset);
            if (lease != null) {
                acknowledge(new LeaseHandle(queue, new long[] {offset}, lease.popTimeMs()), d);
                progress.requestFlush();
            }
            return before;
        });
    }

    /**
     * A group's leases in one queue, at one moment.
     *
     * @param nextOffset lower offsets are acknowledged unless they are open
     * @param open in ascending order
     */
    public record QueueSnapshot(long nextOffset, boolean isOrdered, List<LeaseSnapshot> open) {}

    public Command snapshot(QueueRef queue, Outcome<QueueSnapshot> outcome) {
        return StateCommand.read(outcome, d -> {
            QueueLeases leases = topics.get(queue);
            return leases == null
                    ? new QueueSnapshot(0, false, List.of())
                    : new QueueSnapshot(
                            leases.trackedEndOffset(),
                            leases.window().isOrdered(),
                            leases.open()
                                    .filter(lease -> lease.offset() < leases.trackedEndOffset())
                                    .sorted(Comparator.comparingLong(MessageLease::offset))
                                    .map(MessageLease::view)
                                    .toList());
        });
    }

    public Command countInFlight(Outcome<Integer> outcome) {
        return StateCommand.read(outcome, d -> inFlight.count());
    }

    public Command countWaiting(String group, String topic, Outcome<Integer> outcome) {
        return StateCommand.read(outcome, d -> {
            TopicLeases known = topics.get(group, topic);
            return known == null ? 0 : known.waiting().size();
        });
    }

    // ---------------------------------------------------------------- shard thread

    /**
     * Forgets leases if the log lists more of them than fit on the heap. Call before {@link #begin}.
     *
     * @param hasEvicted whether a previous call has forgotten any
     * @return whether this one has; if so, commit and call again
     */
    public boolean evictExcess(boolean hasEvicted, Consumer<Command> executor) {
        return overflow.forgetSome(hasEvicted, executor);
    }

    /** Restores the persisted state. Call before the first iteration. */
    public void begin(long nowMs) {
        lanes.restore(state.table(), nowMs);
        state.leases().forEach(persisted -> topics.restore(persisted, state, nowMs));
    }

    /** Schedules the queue's waiting requests to run after the appended message is committed. */
    public void messageAppended(int queueNo) {
        waits.messageAppended(queueNo);
    }

    /** Updates the leases and waiting requests that depend on an applied record. */
    public void applied(ControlRecord record) {
        topics.applied(record).forEach(waits::expire);
        barriers.applied(record);
        fairGroups.applied(record);
        if (record instanceof QueuesTrimmed trimmed) {
            topics.trimmed(trimmed, state);
        }
    }

    /** Handles expired deadlines and serves waiting requests. Returns the amount of work done. */
    public int serve(long nowMs, Consumer<Command> executor) {
        waits.appendsCommitted();
        if (nowMs >= sweepMs) {
            sweepMs = nowMs + SWEEP_INTERVAL_MS;
            topics.sweep(state, nowMs);
            fairGroups.sweep();
            receiveAttemptCache.evict(nowMs);
        }
        fairGroups.serve(nowMs);
        int count = deadlines.poll(nowMs) + waits.serve(executor);
        return count + failedMessages.decide(nowMs, executor);
    }

    public List<Command> drainWaiting() {
        return waits.drainAll();
    }

    /** Returns when {@link #serve} is next due, in epoch milliseconds. */
    public long nextMs(long nowMs) {
        if (waits.hasWork() || !failedMessages.isEmpty()) {
            return nowMs;
        }
        return Math.min(fairGroups.nextMs(nowMs), deadlines.nextMs(nowMs));
    }

    public boolean isChanged() {
        return !changed.isEmpty() || lanes.isChanged();
    }

    /** Marks a clean shutdown, so that the next start need not hide messages that might have been delivered. */
    public void end() {
        topics.forEachQueue(QueueLeases::end);
    }

    public void persist(Consumer<Command> executor) {
        if (lanes.isChanged()) {
            executor.accept(new InternalCommand(decision -> {
                if (decision.hasSpace(Decision.RECORDS_BYTES)) {
                    lanes.persist(decision);
                }
            }));
        }
        List<QueueLeases> dirty = changed;
        changed = new ArrayList<>();
        for (QueueLeases queue : dirty) {
            if (topics.contains(queue)) {
                executor.accept(new InternalCommand(decision -> persist(queue, decision)));
            }
        }
    }

    private void persist(QueueLeases queue, Decision decision) {
        if (!decision.hasSpace(queue.recordBytes())) {
            changed.add(queue); // stays dirty until space is available
            return;
        }
        TopicLeases topic = queue.topic();
        progress.commit(floor(queue));
        LeasesChanged changes = queue.toRecord(decision.nowMs());
        if (!changes.standing().isEmpty() || state.leases().contains(topic.group(), topic.name(), queue.queueId())) {
            append(queue, changes, decision);
        }
        if (queue.needsAnotherRecord()) {
            queue.markDirty();
        } else {
            topics.dropIfIdle(queue, decision.nowMs());
        }
    }

    /**
     * Offsets are buffered, and until one is written, only the queue's stored leases say what was acknowledged above
     * the previous one. A record that may end those leases is therefore written together with the offset.
     */
    private void append(QueueLeases queue, LeasesChanged changes, Decision decision) {
        if (changes.standing().isEmpty()) {
            CommittedOffset floor = floor(queue);
            if (floor.offset() > state.progress().get(floor.group(), floor.topic(), floor.queueId())) {
                progress.commit(floor); // replaces an older buffered offset
                decision.append(new OffsetsCommitted(List.of(floor)));
            }
        }
        decision.append(changes);
    }

    private static CommittedOffset floor(QueueLeases queue) {
        return new CommittedOffset(queue.topic().group(), queue.topic().name(), queue.queueId(), queue.floorOffset());
    }

    public long heapBytes() {
        return topics.heapBytes() + fairGroups.heapBytes();
    }

    public long waitingBytes() {
        return waits.waitingBytes();
    }

    /** Ends the waits of disconnected clients, and returns their count. */
    public int endAbandonedWaits() {
        return waits.endAbandoned();
    }

    LeasePolls waits() {
        return waits;
    }

    @Nullable
    TopicLeases topic(String group, String topic) {
        return topics.get(group, topic);
    }

    List<TopicLeases> sharingKeys(TopicLeases topic) {
        if (Names.isRetryTopic(topic.name())) {
            return topics.ofGroup(topic.group()).filter(other -> other != topic).toList();
        }
        TopicLeases retries = topics.get(topic.group(), Names.retryTopic(topic.group()));
        return retries == null ? List.of() : List.of(retries);
    }

    Deadlines deadlines() {
        return deadlines;
    }

    boolean isPrioritized(String topicName) {
        Topic topic = state.topics().get(topicName);
        return topic != null && topic.isPrioritized();
    }

    boolean hasFences(String topicName) {
        Topic topic = state.topics().get(topicName);
        return topic != null && topic.fences().epoch() > 0;
    }

    FairGroups fairGroups() {
        return fairGroups;
    }

    Lanes lanes() {
        return lanes;
    }

    /** Wakes the consumers without a canary lane, which now receive the ended lane's messages. */
    private void laneEnded(Lane.LaneKey lane) {
        TopicLeases topic = topics.get(lane.group(), lane.topic());
        if (topic != null) {
            topic.signal();
        }
    }

    GroupIndex index(String group) {
        return GroupIndex.of(queues, state.groups().get(group));
    }

    int retryMax(String group) {
        GroupConfig config = state.groups().get(group);
        return config == null ? GroupConfig.RETRY_MAX_DEFAULT : config.retryMax();
    }

    void changed(QueueLeases queue) {
        changed.add(queue);
    }

    void failed(MessageLease messageLease) {
        failedMessages.add(messageLease);
    }

    boolean isReplicated() {
        return isReplicated;
    }

    /**
     * Applies a consumer's request to its leases. In a cluster, if a lease's deadline is already in the log, a change
     * to that lease is recorded before the response is sent. Otherwise the change could be lost in a failover, and the
     * next leader would hide the message until the old deadline. So is any change to a message whose last lease
     * expired: an embedded queue may die of the next message, and must not count that against this one.
     */
    private LeaseStatus settle(LeaseHandle handle, Decision decision, BiConsumer<QueueLeases, MessageLease> action) {
        List<MessageLease> recorded = new ArrayList<>(0);
        LeaseStatus status = topics.forEachLease(handle, firstReusedOffset(handle), (queue, messageLease) -> {
            if (messageLease.hasExpired() || (isReplicated && messageLease.hasPersistedDeadline())) {
                recorded.add(messageLease);
            }
            action.accept(queue, messageLease);
        });
        if (!recorded.isEmpty()) {
            QueueLeases queue = recorded.get(0).queue();
            QueueRef ref = handle.queue();
            long persistedNextOffset = state.leases().nextOffset(ref.group(), ref.topic(), ref.queueId());
            if (persistedNextOffset >= 0 && decision.hasSpace(queue.recordBytes())) {
                append(queue, queue.toPartialRecord(recorded, persistedNextOffset), decision);
            }
        }
        return status;
    }

    /** A lease that was loaded from the log matches any handle, even one for a lost message at the same offset. */
    private long firstReusedOffset(LeaseHandle handle) {
        return handle.popTimeMs() == MessageLease.ANY_POP_TIME
                ? Long.MAX_VALUE
                : EpochPage.firstReusedSince(
                        state.table(), handle.queue().topic(), handle.queue().queueId(), handle.popTimeMs());
    }

    private MessageProgress find(QueueRef queue, long offset) {
        QueueLeases leases = topics.get(queue);
        MessageLease lease = leases == null ? null : leases.lease(offset);
        boolean isDelivered = offset < progress.get(queue.group(), queue.topic(), queue.queueId())
                || (leases != null && offset < leases.nextOffset() && !isParked(leases, offset));
        return new MessageProgress(isDelivered, lease == null ? null : lease.view());
    }

    private boolean isParked(QueueLeases queue, long offset) {
        return offset >= queue.parked().firstOffset()
                && routing.readKeys(queue, offset, 1) == 1
                && routing.isKnown(0)
                && queue.parked().contains(routing.key(0), offset);
    }

    private LeaseStatus acknowledge(LeaseHandle handle, Decision decision) {
        QueueLeases leased = topics.get(handle.queue());
        if (leased != null && leased.acknowledgeRanged(handle)) {
            return LeaseStatus.DONE;
        }
        return settle(handle, decision, (queue, messageLease) -> {
            messageLease.heartbeat(decision.nowMs());
            queue.acknowledge(messageLease);
        });
    }

    private ChangedLease change(LeaseHandle handle, long invisibleMs, Decision decision) {
        return renew(handle, invisibleMs, decision, (queue, messageLease) -> {
            if (messageLease.isKeptAlive()) {
                queue.retryLater(messageLease, invisibleMs);
            } else {
                queue.markDirty();
            }
        });
    }

    private ChangedLease nack(LeaseHandle handle, Settlement.Retried retried, Decision decision) {
        return renew(handle, retried.delayMs(), decision, (queue, messageLease) -> {
            messageLease.raiseRetryMax(retried.retryMax());
            queue.noteFailure(messageLease, retried.failure());
            queue.retryLater(messageLease, retried.delayMs());
        });
    }

    private ChangedLease renew(
            LeaseHandle handle, long invisibleMs, Decision decision, BiConsumer<QueueLeases, MessageLease> then) {
        @Nullable MessageLease[] changedLease = {null};
        LeaseStatus status = settle(handle, decision, (queue, messageLease) -> {
            messageLease.heartbeat(decision.nowMs());
            messageLease.renew(decision.nowMs(), decision.nowMs() + invisibleMs, deadlines);
            then.accept(queue, messageLease);
            changedLease[0] = messageLease;
        });
        MessageLease messageLease = changedLease[0];
        return new ChangedLease(status, messageLease == null ? 0 : messageLease.popTimeMs());
    }
}
