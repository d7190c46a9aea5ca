package io.ternmq.cli;

import io.ternmq.InvalidRequestException;
import io.ternmq.cli.client.DeadLetterAdminClient;
import io.ternmq.cli.client.DeadLetterQueue;
import io.ternmq.cli.client.MessageDetails;
import io.ternmq.cli.client.Redriver;
import io.ternmq.client.send.RawSendResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Redrives the dead letters of one queue in order. Each message is stored in its topic first and then marked as
 * redriven; the marks are persisted periodically. Delivery is therefore at least once: after an interrupted run, a few
 * are resent. Not thread-safe.
 */
final class Redrive implements AutoCloseable {

    /** Also the maximum number of duplicates after an interrupted run. */
    static final int PERSIST_EVERY = 100;

    private final DeadLetterAdminClient deadLetterAdminClient;
    private final DeadLetterQueue queue;
    private final Redriver redriver;
    private final PacingLimiter rateLimiter;
    private final Map<String, Long> countByTopic = new TreeMap<>();
    private final List<Failure> failures = new ArrayList<>();
    private long count;
    private int unpersistedCount;

    /** A dead letter that cannot be redriven, and the reason. */
    record Failure(MessageDetails message, String reason) {}

    Redrive(
            DeadLetterAdminClient deadLetterAdminClient,
            DeadLetterQueue queue,
            Redriver redriver,
            PacingLimiter rateLimiter) {
        this.deadLetterAdminClient = deadLetterAdminClient;
        this.queue = queue;
        this.redriver = redriver;
        this.rateLimiter = rateLimiter;
    }

    /** Redrives the message if possible. The caller checks whether it was redriven before. */
    void send(MessageDetails message) {
        Optional<String> obstacle = redriver.validate(message);
        if (obstacle.isPresent()) {
            failures.add(new Failure(message, obstacle.get()));
            return;
        }
        if (!queue.canMark(message)) {
            throw new InvalidRequestException("too many dead letters were redriven individually after offset "
                    + queue.firstLeftOffset() + ", which was not (expected: that one, or --all)");
        }
        rateLimiter.await();
        RawSendResult rawSendResult = redriver.redrive(message);
        count++;
        countByTopic.merge(rawSendResult.receipt().partition().topic(), 1L, Long::sum);
        markRedriven(message);
    }

    /** Skips a message that an earlier run redrove. */
    void skip(MessageDetails message) {
        markRedriven(message);
    }

    /** Records that the offset range contains no messages. */
    void skipGap(long from, long to) {
        queue.skipGap(from, to);
    }

    long count() {
        return count;
    }

    Map<String, Long> countByTopic() {
        return countByTopic;
    }

    List<Failure> failures() {
        return failures;
    }

    /** Persists the pending marks. */
    @Override
    public void close() {
        if (unpersistedCount > 0) {
            unpersistedCount = 0;
            deadLetterAdminClient.saveMarks(queue);
        }
    }

    private void markRedriven(MessageDetails message) {
        queue.markRedriven(message);
        unpersistedCount++;
        if (unpersistedCount >= PERSIST_EVERY) {
            close();
        }
    }
}
