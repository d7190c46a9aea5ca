package io.ternmq.server.cli;

import io.ternmq.InvalidRequestException;
import io.ternmq.client.send.Stored;
import io.ternmq.server.client.DeadLetterQueue;
import io.ternmq.server.client.DeadLetters;
import io.ternmq.server.client.ReceivedMessage;
import io.ternmq.server.client.Redriver;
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
    static final int KEEP_EVERY = 100;

    private final DeadLetters deadLetters;
    private final DeadLetterQueue queue;
    private final Redriver redriver;
    private final Pace pace;
    private final Map<String, Long> countByTopic = new TreeMap<>();
    private final List<Failure> failures = new ArrayList<>();
    private long count;
    private int notKept;

    /** A dead letter that cannot be redriven, and the reason. */
    record Failure(ReceivedMessage message, String reason) {}

    Redrive(DeadLetters deadLetters, DeadLetterQueue queue, Redriver redriver, Pace pace) {
        this.deadLetters = deadLetters;
        this.queue = queue;
        this.redriver = redriver;
        this.pace = pace;
    }

    /** Redrives the message if possible. The caller checks whether it was redriven before. */
    void send(ReceivedMessage message) {
        Optional<String> obstacle = redriver.obstacle(message);
        if (obstacle.isPresent()) {
            failures.add(new Failure(message, obstacle.get()));
            return;
        }
        if (!queue.hasRoomFor(message)) {
            throw new InvalidRequestException("too many dead letters were redriven individually after offset "
                    + queue.firstLeftOffset() + ", which was not (expected: that one, or --all)");
        }
        pace.await();
        Stored stored = redriver.redrive(message);
        count++;
        countByTopic.merge(stored.receipt().partition().topic(), 1L, Long::sum);
        note(message);
    }

    /** Skips a message that an earlier run redrove. */
    void pass(ReceivedMessage message) {
        note(message);
    }

    /** Records that the offset range contains no messages. */
    void nothing(long from, long to) {
        queue.nothing(from, to);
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
        if (notKept > 0) {
            notKept = 0;
            deadLetters.keepMarks(queue);
        }
    }

    private void note(ReceivedMessage message) {
        queue.redriven(message);
        notKept++;
        if (notKept >= KEEP_EVERY) {
            close();
        }
    }
}
