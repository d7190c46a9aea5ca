package io.ternmq.runtime.consume;

import io.ternmq.Partition;
import io.ternmq.engine.Engine;
import io.ternmq.engine.Futures;
import io.ternmq.engine.ReadResponse;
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
 *   piece ─┬─ not started, or stopped ───────────────────► read again
 *          └─ handler ─┬─ returns ───────────────────────► done
 *                      └─ throws ──► sent back ─┬─ yes ──► done
 *                                      ▲        └─ no ───► backs off (read again if stopped)
 *                                      └───────────────────┘
 * </pre>
 */
final class ReadBatch {

    private static final Logger LOG = LoggerFactory.getLogger(ReadBatch.class);

    /** The delay before retrying a failed send-back. */
    private static final Duration BACKOFF = Duration.ofSeconds(1);

    private final Engine engine;
    private final ReadResponse response;
    private final ReadFailurePolicy failures;
    private final Runnable ended;
    private final BitSet done = new BitSet();
    private final Map<Integer, Engine.Scheduled> pendingRetries = new HashMap<>();
    private int unfinished;
    private boolean stopping;

    /**
     * Creates a batch from a non-empty response.
     *
     * @param ended called once, when the batch finishes
     */
    ReadBatch(Engine engine, ReadResponse response, ReadFailurePolicy failures, Runnable ended) {
        this.engine = engine;
        this.response = response;
        this.failures = failures;
        this.ended = ended;
        this.unfinished = response.messages().size();
    }

    /** Splits the batch into handler calls, in offset order. */
    List<Piece> pieces(int countMax) {
        List<Piece> pieces = new ArrayList<>();
        for (int from = 0; from < response.messages().size(); from += countMax) {
            pieces.add(new Piece(from, Math.min(response.messages().size(), from + countMax)));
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

        /** An expired message is left out, and splits the call in two. */
        void handle(HandlerInvoker invoker, TopicPlan topic) {
            int begin = from;
            for (int i = from; i < to; i++) {
                if (hasExpired(response.messages().get(i), topic)) {
                    new Piece(begin, i).invoke(invoker, topic);
                    if (isStopping()) {
                        new Piece(i, to).release();
                        return;
                    }
                    failed(i, new MessageExpiredException());
                    begin = i + 1;
                }
            }
            (begin == from ? this : new Piece(begin, to)).invoke(invoker, topic);
        }

        private void invoke(HandlerInvoker invoker, TopicPlan topic) {
            if (from == to) {
                return;
            }
            if (isStopping()) {
                release();
                return;
            }
            try {
                invoker.handle(topic.handler(), response.messages().subList(from, to), () -> {});
            } catch (HandlerStoppedException stopped) {
                done(from, from + stopped.handledCount());
                settled(to - from - stopped.handledCount());
                return;
            } catch (Throwable failure) {
                for (int i = from; i < to; i++) {
                    int index = i;
                    Failures.of(response.messages().get(i), failure)
                            .ifPresentOrElse(
                                    cause -> invoker.withFailureMdc(() -> failed(index, cause)),
                                    () -> done(index, index + 1));
                }
                if (failure instanceof InterruptedException) {
                    Thread.currentThread().interrupt();
                }
                return;
            }
            done(from, to);
        }

        /** Leaves the messages to be read again, by this or another member. */
        void release() {
            settled(to - from);
        }
    }

    /** In the retry topic, only the message itself names the topic that its consumer has subscribed to. */
    private boolean hasExpired(StoredMessage message, TopicPlan topic) {
        return message.hasExpired(topic.topic(), engine.queueClock())
                && message.hasExpired(message.partition().topic(), engine.queueClock());
    }

    private synchronized boolean isStopping() {
        return stopping;
    }

    private void failed(int index, Throwable failure) {
        StoredMessage message = response.messages().get(index);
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
        CompletableFuture<Void> _ = Futures.of(sendingBack).whenComplete((nothing, failure) -> {
            if (failure == null) {
                done(index, index + 1);
            } else {
                backOff(index, sendingBack, Awaiting.cause(failure));
            }
        });
    }

    private void backOff(int index, Supplier<CompletableFuture<Void>> sendingBack, Throwable cause) {
        LOG.warn(
                "Failed to send back message {}, retrying in {}",
                response.messages().get(index),
                BACKOFF,
                cause);
        synchronized (this) {
            if (!stopping) {
                pendingRetries.put(index, engine.schedule(BACKOFF, () -> sendBackAgain(index, sendingBack)));
                return;
            }
        }
        settled(1);
    }

    private void sendBackAgain(int index, Supplier<CompletableFuture<Void>> sendingBack) {
        synchronized (this) {
            if (pendingRetries.remove(index) == null) {
                return; // the batch was stopped while this retry was waiting
            }
        }
        sendBack(index, sendingBack);
    }

    /** Starts no more handlers and cancels send-back retries. */
    void stop() {
        int left;
        synchronized (this) {
            stopping = true;
            left = pendingRetries.size();
            pendingRetries.values().forEach(Engine.Scheduled::cancel);
            pendingRetries.clear();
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
            unfinished -= count;
            ends = count > 0 && unfinished == 0;
        }
        if (ends) {
            ended.run();
        }
    }

    /** Returns whether every message is done, so that none must be read again. */
    synchronized boolean isComplete() {
        return done.cardinality() == response.messages().size();
    }

    /**
     * Returns the offset below which all messages are done.
     *
     * @param partition the partition that was read; for a retried message, this differs from the original partition
     *     that the message reports
     * @param offset the offset at which the read started
     */
    synchronized long completedOffset(Partition partition, long offset) {
        if (isComplete()) {
            return response.nextOffset();
        }
        StoredMessage first = response.messages().get(done.nextClearBit(0));
        return first.partition().equals(partition) ? first.offset() : offset;
    }
}
