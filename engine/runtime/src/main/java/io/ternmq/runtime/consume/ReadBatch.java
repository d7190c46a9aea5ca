package io.ternmq.runtime.consume;

import io.ternmq.Partition;
import io.ternmq.engine.Engine;
import io.ternmq.engine.ReadAnswer;
import io.ternmq.engine.StoredMessage;
import io.ternmq.runtime.message.Awaiting;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The messages of one read from a partition. The batch finishes when every message has been handled or sent back;
 * after a stop, unfinished messages are left to be read again. Thread-safe.
 * <pre>
 *   piece ─┬─ not started ───────────────────────────────► read again
 *          └─ handler ─┬─ returns ───────────────────────► done
 *                      └─ throws ──► sent back ─┬─ yes ──► done
 *                                      ▲        └─ no ───► backs off (read again if stopped)
 *                                      └───────────────────┘
 * </pre>
 */
final class ReadBatch {

    private static final Logger LOG = LoggerFactory.getLogger(ReadBatch.class);

    /** The delay before retrying a failed send-back. */
    private static final Duration REST = Duration.ofSeconds(1);

    private final Engine engine;
    private final ReadAnswer answer;
    private final AfterFailure failures;
    private final Runnable ended;
    private final BitSet done = new BitSet();
    private final Map<Integer, Engine.Scheduled> resting = new HashMap<>();
    private int open;
    private boolean stopping;

    /**
     * Creates a batch from a non-empty response.
     *
     * @param ended called once, when the batch finishes
     */
    ReadBatch(Engine engine, ReadAnswer answer, AfterFailure failures, Runnable ended) {
        this.engine = engine;
        this.answer = answer;
        this.failures = failures;
        this.ended = ended;
        this.open = answer.messages().size();
    }

    /** Splits the batch into handler calls, in offset order. */
    List<Piece> pieces(int countMax) {
        List<Piece> pieces = new ArrayList<>();
        for (int from = 0; from < answer.messages().size(); from += countMax) {
            pieces.add(new Piece(from, Math.min(answer.messages().size(), from + countMax)));
        }
        return pieces;
    }

    /** The messages for one handler call. */
    final class Piece {

        private final int from;
        private final int to;

        private Piece(int from, int to) {
            this.from = from;
            this.to = to;
        }

        void handle(Handling handling, TopicPlan topic) {
            if (isStopping()) {
                notBegun();
                return;
            }
            try {
                handling.handle(topic.handler(), answer.messages().subList(from, to));
            } catch (Throwable failure) {
                for (int i = from; i < to; i++) {
                    int index = i;
                    Failures.of(answer.messages().get(i), failure)
                            .ifPresentOrElse(why -> failed(index, why), () -> done(index, index + 1));
                }
                if (failure instanceof InterruptedException) {
                    Thread.currentThread().interrupt();
                }
                return;
            }
            done(from, to);
        }

        /** Leaves the messages to be read again, by this or another member. */
        void notBegun() {
            settled(to - from);
        }
    }

    private synchronized boolean isStopping() {
        return stopping;
    }

    private void failed(int index, Throwable failure) {
        StoredMessage message = answer.messages().get(index);
        Supplier<CompletableFuture<Void>> sendingBack;
        try {
            sendingBack = failures.failed(message, failure);
        } catch (RuntimeException e) { // thrown by the application's retry policy
            LOG.warn("Retry policy failed for message {}; it will be read again", message, e);
            settled(1);
            return;
        }
        sendBack(index, sendingBack);
    }

    private void sendBack(int index, Supplier<CompletableFuture<Void>> sendingBack) {
        CompletableFuture<Void> unused = begun(sendingBack).whenComplete((nothing, failure) -> {
            if (failure == null) {
                done(index, index + 1);
            } else {
                rest(index, sendingBack, Awaiting.cause(failure));
            }
        });
    }

    private static CompletableFuture<Void> begun(Supplier<CompletableFuture<Void>> sendingBack) {
        try {
            return sendingBack.get();
        } catch (RuntimeException e) { // for example, no connection
            return CompletableFuture.failedFuture(e);
        }
    }

    private void rest(int index, Supplier<CompletableFuture<Void>> sendingBack, Throwable cause) {
        LOG.warn(
                "Failed to send back message {}, retrying in {}",
                answer.messages().get(index),
                REST,
                cause);
        synchronized (this) {
            if (!stopping) {
                resting.put(index, engine.schedule(REST, () -> sendBackAgain(index, sendingBack)));
                return;
            }
        }
        settled(1);
    }

    private void sendBackAgain(int index, Supplier<CompletableFuture<Void>> sendingBack) {
        synchronized (this) {
            if (resting.remove(index) == null) {
                return; // stopped in the meantime
            }
        }
        sendBack(index, sendingBack);
    }

    /** Starts no more handlers and cancels send-back retries. */
    void stop() {
        int left;
        synchronized (this) {
            stopping = true;
            left = resting.size();
            resting.values().forEach(Engine.Scheduled::cancel);
            resting.clear();
        }
        settled(left);
    }

    private void done(int from, int to) {
        synchronized (this) {
            done.set(from, to);
        }
        settled(to - from);
    }

    private void settled(int count) {
        boolean ends;
        synchronized (this) {
            open -= count;
            ends = count > 0 && open == 0;
        }
        if (ends) {
            ended.run();
        }
    }

    /** Returns whether every message is done, so that none must be read again. */
    synchronized boolean isWhole() {
        return done.cardinality() == answer.messages().size();
    }

    /**
     * Returns the offset below which all messages are done.
     *
     * @param partition the partition that was read, which for a retry differs from the message's original one
     * @param offset the offset at which the read started
     */
    synchronized long reached(Partition partition, long offset) {
        if (isWhole()) {
            return answer.nextOffset();
        }
        StoredMessage first = answer.messages().get(done.nextClearBit(0));
        return first.partition().equals(partition) ? first.offset() : offset;
    }
}
