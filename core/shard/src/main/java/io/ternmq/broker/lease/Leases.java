package io.ternmq.broker.lease;

import io.ternmq.broker.catalog.GroupConfig;
import io.ternmq.broker.catalog.Topic;
import io.ternmq.broker.claim.Connection;
import io.ternmq.broker.claim.QueueClaims;
import io.ternmq.broker.command.Command;
import io.ternmq.broker.command.Decision;
import io.ternmq.broker.command.InternalCommand;
import io.ternmq.broker.command.Outcome;
import io.ternmq.broker.command.StateCommand;
import io.ternmq.broker.delivery.Deadlines;
import io.ternmq.broker.record.CommittedOffset;
import io.ternmq.broker.record.ControlRecord;
import io.ternmq.broker.record.LeasesChanged;
import io.ternmq.broker.state.PendingProgress;
import io.ternmq.broker.state.ShardState;
import io.ternmq.log.CommitLog;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * All leases of a shard. Commands to take, acknowledge and change leases are made by any thread; everything else belongs
 * to the shard thread.
 */
public final class Leases {
    /** What nobody takes from any more is forgotten by then. */
    private static final long SWEEP_INTERVAL_MS = 60_000;

    /** For a list so many open messages are looked at: others wait for the shard meanwhile. */
    private static final int LISTED_MAX = 20_000;

    private final ShardState state;
    private final boolean isReplicated;
    private final Deadlines deadlines;
    private final LeaseTopics topics;
    private final Attempts attempts = new Attempts();
    private final ReaderAdmission readers;
    private final Lanes lanes;
    private final OpenMessageLimit openMessages;
    private final FailedMessages failedMessages;
    private final OverfullLeases overfull;
    private final PendingProgress progress;
    private final LeaseWaits waits;
    private List<QueueLeases> changed = new ArrayList<>();
    private long sweepMs;

    /**
     * Knows none until {@link #begin}.
     *
     * @param claims who has which queue
     * @param openMax how many messages all groups together may have open
     * @param isReplicated whether another node takes over after a crash, while consumers keep running: see {@link QueueNotes}
     */
    public Leases(
            CommitLog log,
            ShardState state,
            PendingProgress progress,
            QueueClaims claims,
            int openMax,
            boolean isReplicated) {
        this.isReplicated = isReplicated;
        this.state = state;
        this.progress = progress;
        this.deadlines = new Deadlines();
        this.openMessages = new OpenMessageLimit(openMax);
        this.topics = new LeaseTopics(this, log, progress, claims, openMessages);
        this.readers = new ReaderAdmission(topics, claims);
        this.lanes = new Lanes(deadlines, this::laneEnded);
        this.waits = new LeaseWaits(topics, lanes, deadlines, new MessageSelector(log, topics, attempts));
        this.failedMessages = new FailedMessages(log, state);
        this.overfull = new OverfullLeases(log, state, openMessages);
    }

    // ---------------------------------------------------------------- any thread

    /** Lets somebody say of a position in the log whether a message there is recent: groups that begin at the end begin there if it is. */
    public void recentBy(LongPredicate recent) {
        topics.recentBy(recent);
    }

    /** The messages of these leases are done, each that is still held under this handle. */
    public Command acknowledge(LeaseHandle handle, Outcome<LeaseAnswer> outcome) {
        return new StateCommand<>(true, d -> acknowledge(handle, d), outcome);
    }

    /**
     * Gives a lease another deadline: its holder goes on working, or wants the message to be handed out again by then.
     *
     * @param invisibleMs from now; at least 1
     * @param outcome what was said, and the new pop time: handles with the old one are worth nothing any more
     */
    public Command change(LeaseHandle handle, long invisibleMs, Outcome<ChangedLease> outcome) {
        return new StateCommand<>(true, d -> change(handle, invisibleMs, d), outcome);
    }

    /**
     * The consumer that holds a message could not handle it and wants it to be retried after a while. When that is long, the message moves to
     * the disk and comes back through the group's retry topic, and the handle is worth nothing any more.
     *
     * @param delayMs from now; at least 1
     * @param retryMax how often it is tried again at most, where that is more than its group says
     * @param outcome as of {@link #change}
     */
    public Command tryAgain(LeaseHandle handle, long delayMs, int retryMax, Outcome<ChangedLease> outcome) {
        return new StateCommand<>(true, d -> tryAgain(handle, delayMs, retryMax, d), outcome);
    }

    /** These were handed out and did not arrive: they are handed out again after a while, and that was no attempt. */
    public Command takeBack(LeaseHandle handle, long delayMs, Outcome<LeaseAnswer> outcome) {
        return new StateCommand<>(
                true, d -> settle(handle, d, (queue, lease) -> queue.takeBack(lease, d.nowMs() + delayMs)), outcome);
    }

    /**
     * These were handed out and are for those who take from another topic, as what came back to a group's retry topic may be: they
     * get them at once, nobody else does any more, and that was no attempt.
     */
    public Command handOver(LeaseHandle handle, String topic, Outcome<LeaseAnswer> outcome) {
        return new StateCommand<>(
                true, d -> settle(handle, d, (queue, lease) -> queue.handOver(lease, topic, d.nowMs())), outcome);
    }

    /** These were handed out and nobody shall try them again: they become dead letters, and that was no attempt. */
    public Command giveUp(LeaseHandle handle, Outcome<LeaseAnswer> outcome) {
        return new StateCommand<>(
                true, d -> settle(handle, d, (queue, lease) -> queue.giveUp(lease, d.nowMs())), outcome);
    }

    /**
     * Their holder gives these up: they become dead letters, with the attempt that it had.
     *
     * @param failure why, in one line; empty for no reason
     */
    public Command bury(LeaseHandle handle, String failure, Outcome<LeaseAnswer> outcome) {
        return new StateCommand<>(true, d -> settle(handle, d, (queue, lease) -> queue.bury(lease, failure)), outcome);
    }

    /**
     * A member will ask for nothing more: it keeps the lane that it was in alive no longer. What it holds stays with it until its
     * leases end.
     *
     * @param member as it called itself when it asked: {@link LaneMember#name}
     * @param outcome whether the group has no such member any more; it is always so
     */
    public Command leave(String group, String member, Outcome<Boolean> outcome) {
        return new StateCommand<>(
                false,
                d -> {
                    lanes.leave(group, member);
                    return true;
                },
                outcome);
    }

    /**
     * A member will ask for nothing more of one topic in one lane: it keeps that one alive no longer. What it holds stays with it
     * until its leases end.
     *
     * @param member as it called itself when it asked, and its lane
     * @param outcome whether the lane has no such member any more; it is always so
     */
    public Command leaveLane(String group, String topic, LaneMember member, Outcome<Boolean> outcome) {
        return new StateCommand<>(
                false,
                d -> {
                    lanes.leave(group, topic, member);
                    return true;
                },
                outcome);
    }

    /**
     * A member that shares its group's queues wants to read one by offset, which is not its own: it gets it from any other such
     * member, and from those who take by lease once they have gone.
     *
     * @param outcome whether the queue is the member's now; else it may ask again a little later
     */
    public Command giveToReader(QueueRef queue, Connection member, Outcome<Boolean> outcome) {
        return new StateCommand<>(false, d -> readers.give(queue, member, d), outcome);
    }

    /**
     * Whoever held messages when the shard was closed, or its process lost, is gone: they are handed out again at once.
     *
     * @param outcome whether nobody holds them any more; it is always so
     */
    public Command releaseHeld(Outcome<Boolean> outcome) {
        return new StateCommand<>(
                false,
                d -> {
                    topics.forEachQueue(QueueLeases::releaseHeld);
                    return true;
                },
                outcome);
    }

    /**
     * Nothing is handed out any more before the next start: whoever asks gets nothing. For who is about to close connections, with which
     * answers would be lost, and their messages out of sight as long as a lease.
     *
     * @param outcome whether it is so
     */
    public Command stopHandingOut(Outcome<Boolean> outcome) {
        return new StateCommand<>(
                false,
                d -> {
                    waits.stop();
                    return true;
                },
                outcome);
    }

    /** Lists the open messages of a group, of any topic, those first that were handed out first; at most so many. */
    public Command list(String group, int countMax, Outcome<List<OpenLease>> outcome) {
        return new StateCommand<>(
                false,
                d -> topics.ofGroup(group)
                        .flatMap(topic -> topic.queues().stream())
                        .flatMap(QueueLeases::open)
                        .limit(LISTED_MAX)
                        .sorted(Comparator.comparingLong(Lease::popTimeMs))
                        .limit(countMax)
                        .map(Lease::view)
                        .toList(),
                outcome);
    }

    /** Tells how a message stands that a group takes by lease. The answer is empty when it is not open. */
    public Command find(QueueRef queue, long offset, Outcome<Optional<OpenLease>> outcome) {
        return new StateCommand<>(
                false,
                d -> {
                    TopicLeases topic = topics.get(queue.group(), queue.topic());
                    QueueLeases leases = topic == null ? null : topic.queue(queue.queueId());
                    Lease lease = leases == null ? null : leases.lease(offset);
                    return Optional.ofNullable(lease).map(Lease::view);
                },
                outcome);
    }

    /** Tells before which offset all messages were handed out to a group; 0 when it takes nothing of the queue by lease. */
    public Command handedOutUpTo(QueueRef queue, Outcome<Long> outcome) {
        return new StateCommand<>(
                false,
                d -> {
                    TopicLeases topic = topics.get(queue.group(), queue.topic());
                    QueueLeases leases = topic == null ? null : topic.queue(queue.queueId());
                    return leases == null ? 0L : leases.nextOffset();
                },
                outcome);
    }

    /** Counts the open messages of all groups. */
    public Command countOpen(Outcome<Integer> outcome) {
        return new StateCommand<>(false, d -> openMessages.count(), outcome);
    }

    /** Counts who waits for messages of a topic. */
    public Command countWaiting(String group, String topic, Outcome<Integer> outcome) {
        return new StateCommand<>(
                false,
                d -> {
                    TopicLeases known = topics.get(group, topic);
                    return known == null ? 0 : known.waiting().size();
                },
                outcome);
    }

    // ---------------------------------------------------------------- shard thread

    /**
     * Moves messages that wait for a retry to the disk where the log has more open ones than fit the heap; before {@link #begin}.
     *
     * @param hasMoved whether a call before has moved some
     * @return whether some were moved: then it is to be called again once that is committed
     */
    public boolean makeRoom(boolean hasMoved, Consumer<Command> executor) {
        return overfull.moveSome(hasMoved, executor);
    }

    /** Goes on as the log remembers it; before the first round. */
    public void begin(long nowMs) {
        lanes.restore(state.settings(), nowMs);
        state.leases().forEach(noted -> topics.restore(noted, state, nowMs));
    }

    /** A message was appended; those who wait for it are asked once it is committed. */
    public void messageAppended(int queueNo) {
        waits.messageAppended(queueNo);
    }

    /** State has changed: what hung on it goes, too. */
    public void applied(ControlRecord record) {
        topics.applied(record).forEach(waits::isOver);
    }

    /** Does what has come due, and gives those who wait what has come. @return how much was done */
    public int serve(long nowMs, Consumer<Command> executor) {
        waits.seeAppended();
        if (nowMs >= sweepMs) {
            sweepMs = nowMs + SWEEP_INTERVAL_MS;
            topics.sweep(state, nowMs);
            attempts.forgetOldest(nowMs);
        }
        int count = deadlines.poll(nowMs) + waits.serve(executor);
        return count + failedMessages.decide(nowMs, executor);
    }

    /** @return everybody who waits; the shard will not serve them any more */
    public List<Command> takeWaiting() {
        return waits.takeAll();
    }

    /** @return when {@link #serve} wants to be called, in milliseconds since 1970 */
    public long nextMs(long nowMs) {
        if (waits.hasNews() || !failedMessages.isEmpty()) {
            return nowMs;
        }
        return deadlines.isEmpty() ? Long.MAX_VALUE : nowMs + Deadlines.TICK_MS;
    }

    /** @return whether something is to be noted in the log */
    public boolean isChanged() {
        return !changed.isEmpty() || lanes.isChanged();
    }

    /** Nothing more is handed out before the next start, which need not hide what somebody might have been given meanwhile. */
    public void end() {
        topics.forEachQueue(QueueLeases::end);
    }

    /** What has changed becomes records. */
    public void note(Consumer<Command> executor) {
        if (lanes.isChanged()) {
            executor.accept(new InternalCommand(decision -> {
                if (decision.hasRoom(Decision.RECORDS_BYTES)) {
                    lanes.note(decision);
                }
            }));
        }
        List<QueueLeases> toNote = changed;
        changed = new ArrayList<>();
        for (QueueLeases queue : toNote) {
            if (topics.knows(queue)) {
                executor.accept(new InternalCommand(decision -> note(queue, decision)));
            }
        }
    }

    private void note(QueueLeases queue, Decision decision) {
        if (!decision.hasRoom(queue.noteBytes())) {
            changed.add(queue); // it stays so until then
            return;
        }
        TopicLeases topic = queue.topic();
        progress.commit(new CommittedOffset(topic.group(), topic.name(), queue.queueId(), queue.floorOffset()));
        LeasesChanged changes = queue.note(decision.nowMs());
        if (!changes.standing().isEmpty() || state.leases().knows(topic.group(), topic.name(), queue.queueId())) {
            decision.append(changes);
        }
        if (queue.wantsOneMoreNote()) {
            queue.touch();
        } else {
            topics.dropIfIdle(queue, decision.nowMs());
        }
    }

    /** @return the heap estimate of leased queues and open messages, in bytes */
    public long heapBytes() {
        return topics.heapBytes();
    }

    /** @return the heap estimate of the requests that wait for messages, in bytes */
    public long waitingBytes() {
        return waits.waitingBytes();
    }

    /** Ends the waits of clients that have gone. @return how many */
    public int endAbandonedWaits() {
        return waits.endAbandoned();
    }

    LeaseWaits waits() {
        return waits;
    }

    @Nullable
    TopicLeases topic(String group, String topic) {
        return topics.get(group, topic);
    }

    Deadlines deadlines() {
        return deadlines;
    }

    /** Whether the topic's queues stand for priorities. */
    boolean isPrioritized(String topicName) {
        Topic topic = state.topics().get(topicName);
        return topic != null && topic.isPrioritized();
    }

    Lanes lanes() {
        return lanes;
    }

    /** What was its consumers' is the base's now. */
    private void laneEnded(Lane.LaneKey lane) {
        TopicLeases topic = topics.get(lane.group(), lane.topic());
        if (topic != null) {
            topic.hasNews();
        }
    }

    int retryMax(String group) {
        GroupConfig config = state.groups().get(group);
        return config == null ? GroupConfig.RETRY_MAX_DEFAULT : config.retryMax();
    }

    void changed(QueueLeases queue) {
        changed.add(queue);
    }

    void failed(Lease lease) {
        failedMessages.add(lease);
    }

    boolean isReplicated() {
        return isReplicated;
    }

    /**
     * Applies a consumer's request to its leases. In a cluster, a change to a lease whose deadline is in the log is recorded before the
     * response: if it were lost, the next leader would hide the message until that deadline.
     */
    private LeaseAnswer settle(LeaseHandle handle, Decision decision, BiConsumer<QueueLeases, Lease> action) {
        if (!isReplicated) {
            return topics.forEachLease(handle, action);
        }
        List<Lease> recorded = new ArrayList<>(0);
        LeaseAnswer answer = topics.forEachLease(handle, (queue, lease) -> {
            if (lease.hasNotedDeadline()) {
                recorded.add(lease);
            }
            action.accept(queue, lease);
        });
        if (!recorded.isEmpty()) {
            QueueLeases queue = recorded.get(0).queue();
            QueueRef ref = handle.queue();
            long notedNextOffset = state.leases().nextOffset(ref.group(), ref.topic(), ref.queueId());
            if (notedNextOffset >= 0 && decision.hasRoom(queue.noteBytes())) {
                decision.append(queue.noteOnly(recorded, notedNextOffset));
            }
        }
        return answer;
    }

    private LeaseAnswer acknowledge(LeaseHandle handle, Decision decision) {
        return settle(handle, decision, (queue, lease) -> {
            lease.sign(decision.nowMs());
            queue.acknowledge(lease);
        });
    }

    private ChangedLease change(LeaseHandle handle, long invisibleMs, Decision decision) {
        return renew(handle, invisibleMs, decision, (queue, lease) -> {
            if (lease.isKeptAlive()) {
                queue.retryLater(lease, invisibleMs);
            } else {
                queue.touch();
            }
        });
    }

    private ChangedLease tryAgain(LeaseHandle handle, long delayMs, int retryMax, Decision decision) {
        return renew(handle, delayMs, decision, (queue, lease) -> {
            lease.allow(retryMax);
            queue.retryLater(lease, delayMs);
        });
    }

    private ChangedLease renew(
            LeaseHandle handle, long invisibleMs, Decision decision, BiConsumer<QueueLeases, Lease> then) {
        @Nullable Lease[] changedLease = {null};
        LeaseAnswer answer = settle(handle, decision, (queue, lease) -> {
            lease.sign(decision.nowMs());
            lease.renew(decision.nowMs(), decision.nowMs() + invisibleMs, deadlines);
            then.accept(queue, lease);
            changedLease[0] = lease;
        });
        Lease lease = changedLease[0];
        return lease == null ? new ChangedLease(answer, 0) : new ChangedLease(answer, lease.popTimeMs());
    }
}
