package io.ternmq.shard.retention;

import io.ternmq.log.CommitLog;
import io.ternmq.log.LogSettings;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.index.IndexEntries;
import io.ternmq.protocol.attribute.TopicRetention;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.InternalCommand;
import io.ternmq.shard.command.TopicDeletion;
import io.ternmq.shard.compaction.Compaction;
import io.ternmq.shard.compaction.MessageSizes;
import io.ternmq.shard.participant.MarkerOutcomes;
import io.ternmq.shard.record.QueuesTrimmed;
import io.ternmq.shard.retention.TopicTally.Kind;
import io.ternmq.shard.state.ErasureState;
import io.ternmq.shard.state.ShardState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntToLongFunction;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import java.util.function.LongUnaryOperator;
import java.util.stream.IntStream;
import org.agrona.collections.MutableBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Deletes expired messages by advancing the first offsets of their queues. It is active while a topic has its own
 * retention, or expired segments hold messages that a consumer is owed. Then
 * segments are not deleted by age, so this class expires the messages of all topics. Shard thread only, except
 * {@link #survey}.
 */
public final class Expiry {
    /**
     * This class writes a record only if this much disk space remains free afterwards, so that the log can still be
     * trimmed.
     */
    static final long SPARE_BYTES = 4_096;

    /**
     * A row that exists while per-topic retention is active. Its value is either {@link #OPEN} or a log position.
     * Per-topic retention ends once the log has been trimmed to that position.
     */
    private static final StateKey<Long> UNTIL = TopicDeletion.RETENTION_UNTIL;

    private static final long OPEN = TopicDeletion.OPEN;
    private static final long INTERVAL_MS = 10_000;

    /** A survey visits every topic. With thousands of them it runs less often, so that its share of the time is bounded. */
    private static final long INTERVAL_MS_PER_TOPIC = 3;
    /** So that sends resume soon after an operator has ended a hold. */
    private static final long BLOCKED_INTERVAL_MS = 2_000;

    private static final long PAUSE_MS = 10;
    private static final long PEER_WAIT_MS = 5_000;

    /**
     * The server's retention time is enforced in this many steps per retention period, which keeps the number of
     * records low.
     */
    private static final int SERVER_TIME_STEPS = 64;

    private static final int ENTRIES_PER_COPY = 1_024;

    private final CommitLog log;
    private final ShardState state;
    private final long segmentBytes;
    private final LongFunction<LongUnaryOperator> agesAt;
    private final ExpiredCounts expired;
    private final Compaction compaction;
    private final GroupHolds holds;
    private final OverdueBacklogs backlogs;
    private final AuditRetention audit;
    private final Set<Integer> sweptQueueNos = new HashSet<>();
    private QueueTally.@Nullable Source source;
    private Map<String, TopicTally> tallies = new HashMap<>();
    private volatile PeerGroups peers = PeerGroups.NONE;
    private volatile ResolvedLetters letters = ResolvedLetters.NONE;
    private volatile LongFunction<HeldTopics> sessionHolds = nowMs -> HeldTopics.NONE;
    private HeldTopics held = HeldTopics.NONE;
    private boolean hasOldSessionHolds;
    private boolean knowsAllGroups;
    private @Nullable PeerCheck peerCheck;
    private volatile @Nullable Survey survey;
    private LogSettings.@Nullable RetentionPolicy surveyedPolicy;
    private long surveyedStart;
    private long surveyedEnd;
    private @Nullable Totals totals;
    private long seenVersion = -1;
    private long nextMs = Long.MAX_VALUE;

    /**
     * The result of a survey, which is one pass over all queues.
     *
     * @param startPosition the start of the log when the survey began
     * @param logBytes the size of the log then
     * @param retainedBytes the size of the retained and waiting messages, without half messages and without the latest
     *     messages per key that only compaction keeps
     * @param ownBytes the part of the retained bytes that belongs to topics with their own retention
     * @param growthBytes the part of the retained bytes that messages only gain when they are first moved
     * @param compactBefore by queue number, the offset before which a compacted queue's messages have expired
     */
    public record Totals(
            long startPosition,
            long logBytes,
            long retainedBytes,
            long ownBytes,
            long growthBytes,
            Map<Integer, Long> compactBefore) {
        /** Returns a thread-safe view of the offsets, for the queues that are still compacted with their segments. */
        public IntToLongFunction compactBefore(ShardState state) {
            Map<Integer, Long> current = new HashMap<>(compactBefore);
            current.keySet().removeIf(queueNo -> !state.isCompactedOnTrim(queueNo));
            return queueNo -> current.getOrDefault(queueNo, 0L);
        }
    }

    /**
     * A pending query for the consumer groups of the other shards. The local offsets are read before the query is sent.
     * If a group starts in another shard after the query, it misses only messages that were consumed before it started.
     */
    private record PeerCheck(
            Map<Topic, Hold> local, CompletableFuture<Map<String, String>> otherGroups, long deadlineMs) {}

    /** @param agesAt given the current time, returns a thread-safe function that maps a store time to its age */
    public Expiry(
            CommitLog log,
            ShardState state,
            long segmentBytes,
            LongFunction<LongUnaryOperator> agesAt,
            GroupHolds holds,
            OverdueBacklogs backlogs,
            ExpiredCounts expired,
            Compaction compaction) {
        this.log = log;
        this.state = state;
        this.segmentBytes = segmentBytes;
        this.agesAt = agesAt;
        this.expired = expired;
        this.compaction = compaction;
        this.holds = holds;
        this.backlogs = backlogs;
        this.audit = new AuditRetention(log, state);
    }

    /** Thread-safe. */
    public void setPeers(PeerGroups newPeers) {
        peers = newPeers;
    }

    /** Thread-safe. */
    public void setSessionHolds(LongFunction<HeldTopics> newHolds) {
        sessionHolds = newHolds;
    }

    /** Thread-safe. */
    public void setResolvedLetters(ResolvedLetters newLetters) {
        letters = newLetters;
    }

    /**
     * Returns whether retention must pause, because the sessions' holds are unknown. A full disk ends the pause, since
     * their source may need space to respond. Only limits then delete messages.
     */
    public boolean awaitsHolds(long nowMs) {
        return !sessionHolds.apply(nowMs).isKnown() && log.hasHeadroom(SPARE_BYTES);
    }

    /** Looks up the sessions' holds. They need this class only after half the retention time, since most end long before. */
    public void updateHeld(long nowMs) {
        held = sessionHolds.apply(nowMs);
        hasOldSessionHolds = held.sinceMs() < nowMs - log.retention().ageMs() / 2;
    }

    /** Call before the shard starts. */
    public void setAuditRetention(TopicRetention retention) {
        audit.set(retention);
    }

    /**
     * Returns whether a trim to this position could delete what must stay for longer. Only a survey finds the groups of
     * other shards.
     */
    public boolean keepsBefore(long position) {
        return peers.hasPeers() || audit.hasEntriesBefore(position) || holds.keepsBefore(position);
    }

    private boolean isNeeded() {
        return backlogs.needsSurveys()
                || audit.hasMovedEntries()
                || state.topics().hasOwnRetention()
                || state.hasCleanedTopics()
                || hasOldSessionHolds;
    }

    /**
     * Returns whether per-topic retention is active. It stays active as long as segments may hold purged or deleted messages, or
     * messages that must outlive their segment.
     */
    public boolean isActive() {
        return isNeeded() || state.table().contains(UNTIL);
    }

    /** Activates per-topic retention, at least until all data written so far has been trimmed. */
    public static void activate(Decision decision) {
        decision.put(UNTIL, OPEN);
    }

    /** Submits {@link #activate}, unless the disk is full. */
    public void activateNow(Consumer<Command> executor) {
        if (log.hasSpace(Decision.RECORDS_BYTES, true)) {
            executor.accept(new InternalCommand(Expiry::activate));
            surveyNow();
        }
    }

    /** Runs one step of the pending survey on the log's background thread, and returns whether there was one. */
    public boolean survey() {
        Survey current = survey;
        if (current == null || current.isDone()) {
            return false;
        }
        current.work();
        return true;
    }

    /** Returns when the next step is due, in epoch milliseconds. */
    public long nextMs() {
        return nextMs;
    }

    /** Returns the result of the latest survey, or null if there is none. */
    public @Nullable Totals totals() {
        return totals;
    }

    public boolean isDue(long nowMs) {
        return nowMs >= nextMs
                || (seenVersion != state.topics().retentionVersion() && survey == null && peerCheck == null);
    }

    /** Returns whether surveys are repeated. */
    public boolean isWatching() {
        return nextMs != Long.MAX_VALUE;
    }

    /** Returns whether messages are being counted. None may be removed meanwhile. */
    public boolean isSurveying() {
        return survey != null || peerCheck != null;
    }

    /** Call when compaction removes messages of a queue. */
    public void recount(String topic, int queueId) {
        TopicTally tally = tallies.get(topic);
        if (tally != null) {
            tally.reset(queueId);
        }
    }

    /** Call when freeing may have dropped some of MQTT's retained messages before they expired. */
    void recountRetainedMessages() {
        Topic retained = state.topics().get(Names.MQTT_RETAINED_TOPIC);
        if (retained != null) {
            sweptQueueNos.add(retained.queueNo(0));
        }
    }

    /** Returns whether aborted messages of a queue may be removed now. If so, the next survey counts it again. */
    public boolean admitsSweep(int queueNo) {
        Survey current = survey;
        if (current != null && !current.isDone()) {
            return false;
        }
        if (!tallies.isEmpty()) {
            sweptQueueNos.add(queueNo);
        }
        return true;
    }

    public void surveyNow() {
        nextMs = 0;
    }

    /**
     * Lowers a queue's first offset if it is beyond the end of the queue, because it would hide new messages. This
     * happens only if the queue's last messages were lost to corruption. Call before any message is appended.
     */
    public void repair(Consumer<Command> executor) {
        List<QueuesTrimmed> repairs = new ArrayList<>();
        state.firstOffsets().forEach((name, offsets) -> {
            Topic topic = Objects.requireNonNull(state.topics().get(name));
            List<QueuesTrimmed.First> firsts = IntStream.range(0, offsets.length)
                    .mapToObj(queueId -> new QueuesTrimmed.First(queueId, log.nextOffset(topic.queueNo(queueId))))
                    .filter(end -> end.offset() < offsets[end.queueId()])
                    .toList();
            if (!firsts.isEmpty()) {
                repairs.add(new QueuesTrimmed(name, firsts));
            }
        });
        repairs.forEach(repair -> executor.accept(new InternalCommand(decision -> decision.append(repair))));
    }

    /**
     * Submits the commands that are due, and returns whether a survey has just ended.
     *
     * @param deletes false during a restore's hold, when backlogs are only counted
     */
    public boolean decide(long nowMs, boolean deletes, Consumer<Command> executor) {
        if (!isDue(nowMs)) {
            return false;
        }
        Survey current = survey;
        if (current == null && peerCheck == null) {
            seenVersion = state.topics().retentionVersion();
        }
        if (current == null && peerCheck == null && deletes && !isActive()) {
            tallies.clear();
            totals = null;
            backlogs.update(Map.of(), true);
            nextMs = Long.MAX_VALUE;
            return false;
        }
        if (current == null || !current.isDone()) {
            if (current == null) {
                executor.accept(new InternalCommand(decision -> begin(decision, deletes)));
            }
            nextMs = nowMs + PAUSE_MS;
            return false;
        }
        survey = null;
        boolean isCurrent = seenVersion == state.topics().retentionVersion()
                && surveyedStart == log.startPosition()
                && current.rules().deletes() == deletes;
        finish(current, executor);
        long intervalMs = backlogs.blocksSends()
                ? BLOCKED_INTERVAL_MS
                : Math.max(INTERVAL_MS, INTERVAL_MS_PER_TOPIC * tallies.size());
        nextMs = isCurrent ? nowMs + intervalMs : nowMs;
        return true;
    }

    private void begin(Decision decision, boolean deletes) {
        PeerCheck check = peerCheck == null ? askPeers(decision) : peerCheck;
        if (log.queues().hasPendingRemovals()
                || (!check.otherGroups().isDone() && decision.nowMs() < check.deadlineMs())) {
            peerCheck = check;
            return;
        }
        peerCheck = null;
        LogSettings.RetentionPolicy server = log.retention();
        if (!server.equals(surveyedPolicy)) {
            tallies.clear();
            totals = null;
            surveyedPolicy = server;
        }
        if (source == null) {
            ReadScratch scratch = new ReadScratch();
            source = new QueueTally.Source(
                    log,
                    new IndexEntries(ENTRIES_PER_COPY),
                    scratch,
                    new MessageSizes(log.queues(), log.reader(), scratch),
                    new MarkerOutcomes(log.reader()).lookup(scratch));
        }
        Map<String, Hold> owed = owedEverywhere(check);
        knowsAllGroups = !check.otherGroups().isCompletedExceptionally();
        Map<String, TopicTally> current = new HashMap<>();
        Map<Integer, Long> resized = compaction.takeResizedCounts();
        state.topics().forEach(topic -> {
            TopicTally known = tallies.get(topic.name());
            TopicTally tally =
                    known != null && isCurrent(known.topic()) ? known : new TopicTally(topic, audit.of(topic));
            tally.setHold(
                    tally.kind() == Kind.WAITING
                            ? Hold.from(WaitingTopics.delivered(topic, state))
                            : Objects.requireNonNullElseGet(
                                    owed.get(topic.name()), () -> Hold.unknown(topic.queueCount())));
            tally.reset(sweptQueueNos);
            tally.onResized(resized, server.bytesMax() != Long.MAX_VALUE);
            current.put(topic.name(), tally);
        });
        current.remove(Names.HALF_TOPIC);
        tallies = current;
        sweptQueueNos.clear();

        surveyedStart = log.startPosition();
        surveyedEnd = log.committedPosition();
        survey = new Survey(List.copyOf(current.values()), rules(decision, server, deletes), source);
        log.wakeBackground();
    }

    /** Finds the holds of the topics that have something to delete, and asks the other shards for their groups. */
    private PeerCheck askPeers(Decision decision) {
        LogSettings.RetentionPolicy server = log.retention();
        LongPredicate isExpired = isExpiredByServer(agesAt.apply(decision.nowMs()), server);
        boolean asksAll = !server.equals(surveyedPolicy) || server.sparesBacklogs();
        List<Topic> topics = new ArrayList<>();
        state.topics().forEach(topic -> {
            TopicTally tally = tallies.get(topic.name());
            if (asksAll
                    || tally == null
                    || !isCurrent(tally.topic())
                    || topic.retention().untilConsumed()
                    || (tally.followsConsumers() && tally.mayHaveExpired(log.queues(), isExpired))) {
                topics.add(topic);
            }
        });
        Map<String, Hold> found = holds.of(topics);
        Map<Topic, Hold> local = new HashMap<>();
        topics.forEach(topic -> local.put(topic, Objects.requireNonNull(found.get(topic.name()))));
        List<String> shared = peers.hasPeers()
                ? topics.stream()
                        .filter(topic -> mayBeHeldElsewhere(topic, Objects.requireNonNull(local.get(topic))))
                        .map(Topic::name)
                        .toList()
                : List.of();
        return new PeerCheck(
                local,
                (shared.isEmpty() ? PeerGroups.NONE : peers).otherGroups(holds.groups(shared)),
                decision.nowMs() + PEER_WAIT_MS);
    }

    /** Returns whether a group of another shard could hold more of the topic than the local ones do. */
    private boolean mayBeHeldElsewhere(Topic topic, Hold local) {
        return !WaitingTopics.contains(topic.name())
                && IntStream.range(0, topic.queueCount()).anyMatch(queueId -> {
                    int queueNo = topic.queueNo(queueId);
                    return Math.min(local.offset(queueId), log.nextOffset(queueNo))
                            > log.queues().minOffset(queueNo);
                });
    }

    /**
     * Returns the holds by topic. A group that only another shard knows still needs all messages of this shard. The
     * result is empty if any shard is unreachable.
     */
    private Map<String, Hold> owedEverywhere(PeerCheck check) {
        Map<String, Hold> owed = new HashMap<>();
        check.otherGroups().cancel(false);
        if (!check.otherGroups().isCompletedExceptionally()) {
            Map<String, String> others = check.otherGroups().join();
            check.local().forEach((topic, hold) -> {
                String other = others.get(topic.name());
                if (isCurrent(topic) && !"".equals(other)) {
                    if (other != null) {
                        holds.add(hold, topic, other);
                    }
                    owed.put(topic.name(), hold);
                }
            });
        }
        return owed;
    }

    @SuppressWarnings("ReferenceEquality") // each change of a topic creates a new object
    private boolean isCurrent(Topic topic) {
        return topic == state.topics().get(topic.name());
    }

    /** Returns the retention limits for one pass over all queues. */
    private Survey.Rules rules(Decision decision, LogSettings.RetentionPolicy server, boolean deletes) {
        long nowMs = decision.nowMs();
        LongUnaryOperator ageMs = agesAt.apply(nowMs);
        return new Survey.Rules(
                nowMs,
                ageMs,
                isExpiredByServer(ageMs, server),
                held,
                holds.retried(nowMs),
                letters,
                server,
                segmentBytes / 4,
                deletes);
    }

    /** A message expires no earlier than its segment would under the server's retention time. */
    private LongPredicate isExpiredByServer(LongUnaryOperator ageMs, LogSettings.RetentionPolicy server) {
        long segmentMs = log.segmentExpiryMs(timeMs -> ageMs.applyAsLong(timeMs) > server.ageMs());
        long stepMs = Math.max(1, server.ageMs() / SERVER_TIME_STEPS);
        return storedMs -> storedMs < segmentMs
                && ageMs.applyAsLong(storedMs) > server.ageMs()
                && ageMs.applyAsLong(storedMs - storedMs % stepMs + stepMs - 1) > server.ageMs();
    }

    private void finish(Survey done, Consumer<Command> executor) {
        if (!done.rules().server().equals(log.retention())) {
            tallies.clear();
            totals = null;
            return;
        }
        backlogs.update(done.overdue(), knowsAllGroups);
        if (!done.rules().deletes()) {
            return;
        }
        List<QueuesTrimmed> records = new ArrayList<>();
        Map<Integer, Long> compactBefore = new HashMap<>();
        executor.accept(new InternalCommand(decision -> {
            plan(decision, records, compactBefore);
            updateActivity(decision);
        }));
        records.forEach(record -> executor.accept(new InternalCommand(decision -> decision.append(record))));
        totals = new Totals(
                surveyedStart,
                surveyedEnd - surveyedStart,
                done.ownBytes() + done.otherBytes(),
                done.ownBytes(),
                done.growthBytes(),
                Map.copyOf(compactBefore));
    }

    /**
     * Discards a topic's message counts if, while they were being computed, the topic was changed or a group's offset
     * in it was rewound.
     */
    private void plan(Decision decision, List<QueuesTrimmed> records, Map<Integer, Long> compactBefore) {
        tallies.values().removeIf(tally -> !isCurrent(tally.topic()));
        Map<String, Hold> owedNow = holds.of(tallies.values().stream()
                .filter(tally -> tally.followsConsumers() && !advanced(tally).isEmpty())
                .map(TopicTally::topic)
                .toList());
        tallies.values()
                .removeIf(tally -> hasGoneBack(tally, owedNow.get(tally.topic().name())));
        Map<String, TopicTally> trimmed = new HashMap<>();
        long bytes = SPARE_BYTES;
        for (TopicTally tally : List.copyOf(tallies.values())) {
            List<QueuesTrimmed.First> firsts = tally.kind() == Kind.WAITING ? List.of() : advanced(tally);
            if (tally.kind() == Kind.COMPACTED) {
                firsts.forEach(first -> compactBefore.put(tally.topic().queueNo(first.queueId()), first.offset()));
            } else if (!firsts.isEmpty()) {
                QueuesTrimmed record = new QueuesTrimmed(tally.topic().name(), firsts);
                if (decision.hasSpace(bytes + record.bytes())) {
                    bytes += record.bytes();
                    records.add(record);
                    trimmed.put(record.topic(), tally);
                } else {
                    // There is no disk space for the record. Discard the topic's counts, so that the next pass
                    // recomputes them.
                    tallies.remove(record.topic());
                }
            }
        }
        if (!trimmed.isEmpty()) {
            ExpiredCounts.NextFirst firsts = (topic, queueId) -> {
                TopicTally tally = trimmed.get(topic.name());
                QueueTally queue = tally == null ? null : tally.find(queueId);
                return queue == null ? 0 : queue.first();
            };
            expired.count(decision, firsts, bytes);
        }
    }

    /** @param now the topic's current hold; null if it does not matter */
    private boolean hasGoneBack(TopicTally tally, @Nullable Hold now) {
        boolean needsConsumption = tally.retention().untilConsumed()
                || GroupHolds.keepsUnresolved(tally.topic().name());
        return now != null
                && IntStream.range(0, tally.topic().queueCount()).anyMatch(queueId -> {
                    QueueTally queue = tally.find(queueId);
                    Hold surveyed = tally.hold();
                    long first = log.queues().minOffset(tally.topic().queueNo(queueId));
                    long dropped = queue == null ? 0 : queue.first();
                    return Math.max(first, now.offset(queueId)) < Math.min(dropped, surveyed.offset(queueId))
                            || (needsConsumption
                                    && Math.max(first, now.consumed(queueId))
                                            < Math.min(dropped, surveyed.consumed(queueId)));
                });
    }

    private List<QueuesTrimmed.First> advanced(TopicTally tally) {
        // A start that only follows from a trim must be stored before a range is freed. Compaction moves no start.
        boolean storesDerived = !tally.topic().isCompacted();
        List<QueuesTrimmed.First> firsts = new ArrayList<>();
        for (int queueId = 0; queueId < tally.topic().queueCount(); queueId++) {
            QueueTally queue = tally.find(queueId);
            if (queue != null
                    && queue.first() > state.firstOffsets().get(tally.topic().name(), queueId)
                    && (storesDerived
                            || queue.first()
                                    > log.queues().minOffset(tally.topic().queueNo(queueId)))) {
                firsts.add(new QueuesTrimmed.First(queueId, queue.first()));
            }
        }
        return firsts;
    }

    /**
     * When the last topic loses its own retention settings, per-topic retention stays active until all data written so
     * far has been trimmed.
     */
    private void updateActivity(Decision decision) {
        Long until = state.table().get(UNTIL);
        if (!decision.hasSpace(Decision.RECORDS_BYTES)) {
            return;
        }
        if (isNeeded()) {
            activate(decision);
        } else if (until != null && until == OPEN) {
            decision.put(UNTIL, log.endPosition());
        } else if (until != null && log.startPosition() >= until && mayTrimByAge()) {
            decision.delete(UNTIL);
        }
    }

    /** Trimming by age erases nothing, and expects the messages that wait for their delivery in the order of the log. */
    private boolean mayTrimByAge() {
        var hasMoved = new MutableBoolean();
        WaitingTopics.forEachCursor(
                state, (queueNo, offset) -> hasMoved.value |= log.queues().movedEnd(queueNo) > offset);
        return !hasMoved.value && !state.table().contains(ErasureState.KEY);
    }
}
