package io.ternmq.shard.retention;

import io.ternmq.admin.problem.RetentionRules;
import io.ternmq.admin.problem.RetentionRules.OverdueBacklog;
import io.ternmq.admin.problem.TopicBlocks.Candidate;
import io.ternmq.log.LogSettings;
import io.ternmq.log.index.Holes;
import io.ternmq.protocol.attribute.TopicRetention;
import io.ternmq.protocol.naming.Names;
import io.ternmq.shard.compaction.AgeSearch;
import io.ternmq.shard.retention.TopicTally.Kind;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import java.util.function.LongUnaryOperator;
import org.agrona.collections.LongArrayList;
import org.jspecify.annotations.Nullable;

/**
 * One pass over all queues that updates each queue's tally, the count of its retained messages. Expired messages are
 * subtracted from the tally, but not deleted. {@link #work} runs on the log's background thread; the shard thread may
 * read the tallies once {@link #isDone}.
 */
final class Survey {
    /**
     * The number of queues, or blocks of index entries, processed per step. Steps are small so that they do not delay
     * the fsyncs and checkpoints that run on the same thread.
     */
    private static final int STEP_COUNT = 64;

    private static final long NOT_YET = -1;

    private final List<TopicTally> topics;
    private final Rules rules;
    private final QueueTally.Source source;
    private final List<QueueTally> ofServer = new ArrayList<>();

    /** For each queue in {@link #ofServer}, the offset from which the server's size limit deletes nothing. */
    private final LongArrayList sparedOffsets = new LongArrayList();

    private final Map<String, Candidate> overdue = new LinkedHashMap<>();

    private int nextTopic;
    private int nextQueueId;
    private long countEnd = NOT_YET;
    private long dropEnd = NOT_YET;

    /** Of the current queue: where its messages would end if nobody were owed them, and who is. */
    private long unheldEnd;

    private @Nullable String holder;
    private boolean isHolderKnown;
    private long ownBytes;
    private long waitingBytes;
    private long growthBytes;

    /**
     * The bytes by which the server's size limit is exceeded. This field and the following ones are used to search for
     * the store time before which messages must be deleted to meet that limit.
     */
    private long excessBytes;

    private long cutMs = Long.MAX_VALUE;
    private long stepMs = 1_000;
    private boolean hasOvershot;
    private long[] cutEnds = new long[0];
    private int nextOfServer;
    private long cutBytes;
    private boolean isDropping;

    private volatile boolean done;

    /**
     * The limits at the start of the survey.
     *
     * @param ageMs maps a store time to its age
     * @param isExpiredByServer tests whether a store time has expired under the server's retention time
     * @param retried by queue number, the offset from which a topic's own time limit does not apply
     * @param slackBytes by how much the server's size limit may be exceeded, so that it is enforced in large steps
     * @param deletes false during a restore's hold, when the survey only finds the overdue backlogs
     */
    record Rules(
            long nowMs,
            LongUnaryOperator ageMs,
            LongPredicate isExpiredByServer,
            HeldTopics held,
            Map<Integer, Long> retried,
            ResolvedLetters letters,
            LogSettings.RetentionPolicy server,
            long slackBytes,
            boolean deletes) {}

    Survey(List<TopicTally> topics, Rules rules, QueueTally.Source source) {
        this.topics = topics;
        this.rules = rules;
        this.source = source;
    }

    boolean isDone() {
        return done;
    }

    Rules rules() {
        return rules;
    }

    /** Returns the size in the log of the retained messages of topics with their own retention. */
    long ownBytes() {
        return ownBytes;
    }

    /** Returns the size in the log of all other retained and waiting messages. */
    long otherBytes() {
        return waitingBytes + ofServer.stream().mapToLong(QueueTally::copyBytes).sum();
    }

    long growthBytes() {
        return growthBytes;
    }

    /**
     * Returns, by topic, the messages that are stored only because they have not been consumed. Each backlog counts with
     * the younger messages behind it, because their holder has not consumed them either.
     */
    Map<String, Candidate> overdue() {
        return overdue;
    }

    void work() {
        for (int i = 0; i < STEP_COUNT && !done; i++) {
            if (nextTopic < topics.size()) {
                workOn(topics.get(nextTopic));
            } else if (cutEnds.length == 0) {
                beginCut();
            } else if (isDropping) {
                dropCut();
            } else {
                measureCut();
            }
        }
    }

    private void workOn(TopicTally topic) {
        if (countEnd == NOT_YET) {
            countEnd = source.log().queues().highWatermark(topic.topic().queueNo(nextQueueId));
        }
        if (countEnd > 0) {
            QueueTally queue = topic.getOrAdd(nextQueueId);
            if (!update(topic, queue)) {
                return;
            }
            countOverdue(topic, queue);
            growthBytes += queue.growthBytes(source);
            if (topic.kind() == Kind.OWN) {
                ownBytes += queue.copyBytes();
            } else if (topic.kind() == Kind.WAITING) {
                waitingBytes += queue.copyBytes();
            } else if (queue.copyBytes() > 0) {
                ofServer.add(queue);
                boolean isSpared = rules.server().sparesBacklogs() && topic.followsConsumers();
                sparedOffsets.addLong(isSpared ? owedOffset(topic, queue.end()) : Long.MAX_VALUE);
            }
        }
        countEnd = NOT_YET;
        dropEnd = NOT_YET;
        if (++nextQueueId >= topic.topic().queueCount()) {
            nextQueueId = 0;
            nextTopic++;
        }
    }

    private boolean update(TopicTally topic, QueueTally queue) {
        TopicRetention retention = topic.retention();
        if (dropEnd == NOT_YET) {
            if (!queue.countTo(countEnd, source) || !queue.countUnstableTo(countEnd, source)) {
                return false;
            }
            unheldEnd = 0;
            dropEnd = topic.followsConsumers() ? unowedEnd(topic, queue) : limitEnd(topic, queue);
        }
        return !rules.deletes() || queue.drop(dropEnd, retention.bytes(), source);
    }

    /** Returns the offset before which the queue's messages have expired, whatever its groups have consumed. */
    private long limitEnd(TopicTally topic, QueueTally queue) {
        long timeMs = topic.retention().timeMs();
        if (topic.kind() == Kind.WAITING) {
            return topic.hold().offset(nextQueueId);
        } else if (timeMs == TopicRetention.UNLIMITED) {
            return 0;
        } else if (timeMs == TopicRetention.DEFAULT) {
            long heldMs = rules.held().sinceMs(topic.topic().name());
            return queue.expiredEnd(
                    storedMs -> storedMs < heldMs && rules.isExpiredByServer().test(storedMs), source);
        }
        return Math.min(
                queue.expiredEnd(storedMs -> rules.ageMs().applyAsLong(storedMs) > timeMs, source),
                rules.retried().getOrDefault(topic.topic().queueNo(nextQueueId), Long.MAX_VALUE));
    }

    /** Returns the offset before which the queue's messages have expired, and no group or session is owed them. */
    private long unowedEnd(TopicTally topic, QueueTally queue) {
        Hold hold = topic.hold();
        boolean untilConsumed = topic.retention().untilConsumed();
        unheldEnd = untilConsumed ? queue.end() : queue.overdueEnd(rules.isExpiredByServer(), source);
        long end = Math.min(unheldEnd, owedOffset(topic, unheldEnd > queue.first() ? unheldEnd : 0));
        String group = hold.group(nextQueueId);
        boolean isGroupAtEnd = hold.offset(nextQueueId) <= Math.max(end, queue.first());
        boolean isUnresolved =
                !isGroupAtEnd && Names.isDeadLetterTopic(topic.topic().name());
        holder = isGroupAtEnd
                ? group
                : isUnresolved ? Names.groupOf(topic.topic().name()) : null;
        isHolderKnown = holder != null || (group != null && untilConsumed); // a topic may wait for its first group

        long heldMs = rules.held().sinceMs(topic.topic().name());
        if (end > queue.first() && heldMs != Long.MAX_VALUE) {
            long queuedOffset = queue.expiredEnd(storedMs -> storedMs < heldMs, source);
            if (queuedOffset < end) {
                end = queuedOffset;
                holder = RetentionRules.SESSIONS;
                isHolderKnown = rules.held().isKnown();
            }
        }
        if (end > queue.first() && untilConsumed && (rules.held().hasSessions() || hold.isTailed())) {
            long settledMs = rules.nowMs() - HeldTopics.MARGIN_MS;
            long recentOffset = queue.expiredEnd(storedMs -> storedMs < settledMs, source);
            isHolderKnown &= recentOffset >= end;
            end = Math.min(end, recentOffset);
        }
        return end;
    }

    /** @param wantedEnd spares the search for resolved dead letters if the result could not exceed it anyway */
    private long owedOffset(TopicTally topic, long wantedEnd) {
        Hold hold = topic.hold();
        long consumed = hold.consumed(nextQueueId);
        if (topic.retention().untilConsumed()) {
            return consumed;
        } else if (!GroupHolds.keepsUnresolved(topic.topic().name())) {
            return hold.offset(nextQueueId);
        }
        long resolved =
                nextQueueId == 0 && consumed < wantedEnd ? rules.letters().end(topic.topic(), source.scratch()) : 0;
        return Math.min(hold.offset(nextQueueId), Math.max(consumed, resolved));
    }

    private void countOverdue(TopicTally topic, QueueTally queue) {
        long first = rules.deletes() ? queue.first() : Math.max(queue.first(), dropEnd);
        if (!isHolderKnown || unheldEnd <= first) {
            return;
        }
        // The marker of a transaction follows the last message that a group has committed.
        long count = unheldEnd - Holes.skip(source.log().queues(), topic.topic().queueNo(nextQueueId), first);
        if (count > 0) {
            long storedMs = queue.storedMs(first, source);
            long ageMs = storedMs == AgeSearch.UNKNOWN ? 0 : rules.ageMs().applyAsLong(storedMs);
            String name = topic.topic().name();
            String session = RetentionRules.SESSIONS.equals(holder)
                    ? rules.held().clientIdOfTopic().apply(name)
                    : null;
            var backlog = new OverdueBacklog(holder, name, count, queue.averageBytes(count), ageMs, false, session);
            overdue.merge(
                    name,
                    new Candidate(backlog, queue.averageBytes(queue.end() - first)),
                    (one, other) -> new Candidate(one.backlog().plus(other.backlog()), one.bytes() + other.bytes()));
        }
    }

    /**
     * Starts the search for the cut-off time that enforces the server's size limit. That limit deletes the oldest
     * messages of all topics without their own limits. Moved messages are out of time order in the log, so the search
     * uses time steps that first grow and then shrink.
     */
    private void beginCut() {
        excessBytes = ofServer.stream().mapToLong(QueueTally::logBytes).sum()
                - rules.server().bytesMax();
        cutMs = ofServer.stream()
                .mapToLong(QueueTally::oldestMs)
                .filter(oldestMs -> oldestMs >= 0)
                .min()
                .orElse(Long.MAX_VALUE);
        cutEnds = new long[ofServer.size()];
        done = !rules.deletes() || excessBytes <= rules.slackBytes() || cutMs > rules.nowMs();
    }

    private void measureCut() {
        long beforeMs = cutMs + stepMs;
        QueueTally queue = ofServer.get(nextOfServer);
        cutEnds[nextOfServer] = Math.min(
                sparedOffsets.getLong(nextOfServer), queue.expiredEnd(storedMs -> storedMs < beforeMs, source));
        cutBytes += queue.logBytesBefore(cutEnds[nextOfServer], excessBytes, source);
        if (cutBytes > excessBytes) {
            hasOvershot = true;
            stepMs /= 2;
            nextOfServer = 0;
            cutBytes = 0;
            done = stepMs == 0;
        } else if (++nextOfServer == cutEnds.length) {
            nextOfServer = 0;
            isDropping = true;
        }
    }

    private void dropCut() {
        if (ofServer.get(nextOfServer).drop(cutEnds[nextOfServer], TopicRetention.UNLIMITED, source)
                && ++nextOfServer == cutEnds.length) {
            excessBytes -= cutBytes;

            cutMs += stepMs;
            stepMs *= hasOvershot ? 1 : 2;
            nextOfServer = 0;
            cutBytes = 0;
            isDropping = false;
            done = excessBytes <= rules.slackBytes() / 2 || cutMs > rules.nowMs();
        }
    }
}
