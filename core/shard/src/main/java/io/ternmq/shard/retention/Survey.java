package io.ternmq.shard.retention;

import io.ternmq.log.LogSettings;
import io.ternmq.protocol.attribute.TopicRetention;
import io.ternmq.shard.retention.TopicTally.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import java.util.function.LongUnaryOperator;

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

    private int nextTopic;
    private int nextQueueId;
    private long countEnd = NOT_YET;
    private long dropEnd = NOT_YET;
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
     * @param retried by queue number, the offset from which no time limit applies
     * @param unconsumedRetries by queue number
     * @param slackBytes by how much the server's size limit may be exceeded, so that it is enforced in large steps
     */
    record Rules(
            long nowMs,
            LongUnaryOperator ageMs,
            LongPredicate isExpiredByServer,
            HeldTopics held,
            Map<Integer, Long> retried,
            Map<Integer, UnconsumedRetries> unconsumedRetries,
            LogSettings.RetentionPolicy server,
            long slackBytes) {}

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
            growthBytes += queue.growthBytes(source);
            if (topic.kind() == Kind.OWN) {
                ownBytes += queue.copyBytes();
            } else if (topic.kind() == Kind.WAITING) {
                waitingBytes += queue.copyBytes();
            } else if (queue.copyBytes() > 0) {
                ofServer.add(queue);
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
            boolean hasTimeLimit = topic.kind() != Kind.WAITING && retention.timeMs() != TopicRetention.UNLIMITED;
            dropEnd = hasTimeLimit
                    ? Math.min(
                            queue.expiredEnd(isExpired(topic.topic().name(), retention), source),
                            firstRetried(queue, topic.topic().queueNo(nextQueueId)))
                    : topic.consumed(nextQueueId);
        }
        return queue.drop(dropEnd, retention.bytes(), source);
    }

    /** Returns the offset from which the queue's time limit does not apply. */
    private long firstRetried(QueueTally queue, int queueNo) {
        long held = rules.retried().getOrDefault(queueNo, Long.MAX_VALUE);
        UnconsumedRetries retries = rules.unconsumedRetries().get(queueNo);
        if (retries == null) {
            return held;
        }
        long expiredEnd = queue.expiredEnd(storedMs -> rules.ageMs().applyAsLong(storedMs) > retries.timeMs(), source);
        return Math.min(held, Math.max(retries.offset(), expiredEnd));
    }

    private LongPredicate isExpired(String topic, TopicRetention retention) {
        return retention.timeMs() == TopicRetention.DEFAULT
                ? storedMs -> rules.isExpiredByServer().test(storedMs)
                        && !rules.held().holds(topic, storedMs)
                : storedMs -> rules.ageMs().applyAsLong(storedMs) > retention.timeMs();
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
        done = excessBytes <= rules.slackBytes() || cutMs > rules.nowMs();
    }

    private void measureCut() {
        long beforeMs = cutMs + stepMs;
        QueueTally queue = ofServer.get(nextOfServer);
        cutEnds[nextOfServer] = queue.expiredEnd(storedMs -> storedMs < beforeMs, source);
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
