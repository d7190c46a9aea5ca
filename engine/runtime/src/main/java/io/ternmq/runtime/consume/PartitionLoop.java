package io.ternmq.runtime.consume;

import io.ternmq.Partition;
import io.ternmq.engine.Engine;
import io.ternmq.engine.ReadRequest;
import io.ternmq.engine.ReadResponse;
import io.ternmq.engine.ReaderState;
import io.ternmq.runtime.read.Positions;
import java.time.Duration;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The fetch loop of one partition: reads a batch, waits until it is handled, then reads the next. Thread-safe. */
final class PartitionLoop {

    private static final Logger LOG = LoggerFactory.getLogger(PartitionLoop.class);
    private static final Duration WAIT = Duration.ofSeconds(20);
    private static final Duration BACKOFF = Duration.ofSeconds(1);

    private final Engine engine;
    private final ConsumerPlan plan;
    private final TopicPlan topic;
    private final Workers<ReadBatch.Piece> workers;
    private final Partition partition;
    private final Positions positions;
    private final ReadFailurePolicy failures;
    private final OutageLog outageLog;
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();
    private @Nullable CompletableFuture<ReadResponse> reading;
    private @Nullable ReadBatch handled;
    private @Nullable Object history;
    private long offset;
    private boolean started;
    private boolean paused;
    private boolean stopping;

    /** @param workers shared by all partitions of the topic */
    PartitionLoop(
            Engine engine,
            ConsumerPlan plan,
            TopicPlan topic,
            Workers<ReadBatch.Piece> workers,
            Partition partition,
            Positions positions,
            ReadFailurePolicy failures) {
        this.engine = engine;
        this.plan = plan;
        this.topic = topic;
        this.workers = workers;
        this.partition = partition;
        this.positions = positions;
        this.failures = failures;
        this.outageLog = new OutageLog(LOG, "Reading " + partition);
    }

    synchronized void start(long fromOffset, int epoch, boolean startsPaused) {
        offset = fromOffset;
        history = ReaderState.initial(epoch);
        started = true;
        paused = startsPaused;
        readNext();
    }

    /** Returns the offset of the first unfinished message, or empty before the loop has started. */
    synchronized OptionalLong position() {
        return started ? OptionalLong.of(offset) : OptionalLong.empty();
    }

    synchronized void resume() {
        paused = false;
        readNext();
    }

    void pause() {
        CompletableFuture<ReadResponse> open;
        synchronized (this) {
            paused = true;
            open = reading;
        }
        cancel(open);
    }

    CompletableFuture<Void> stop() {
        CompletableFuture<ReadResponse> open;
        ReadBatch batch;
        synchronized (this) {
            stopping = true;
            open = reading;
            batch = handled;
        }
        cancel(open);
        if (batch == null) {
            stopped.complete(null);
        } else {
            batch.stop();
        }
        return stopped;
    }

    private void cancel(@Nullable CompletableFuture<ReadResponse> open) {
        if (open != null) {
            open.cancel(false);
        }
    }

    private synchronized void readNext() {
        boolean isBusy = handled != null || reading != null;
        if (!started || paused || stopping || isBusy || workers.isShutdown()) {
            return;
        }
        int count = plan.concurrency() * topic.countMax();
        reading = engine.read(new ReadRequest(plan.group(), partition, offset, topic.filter(), count, WAIT, history));
        CompletableFuture<ReadResponse> unused = reading.whenComplete(this::onResponse);
    }

    private void onResponse(@Nullable ReadResponse response, @Nullable Throwable failure) {
        ReadBatch batch = null;
        synchronized (this) {
            reading = null;
            if (response != null && !stopping) {
                history = response.history();
                if (response.messages().isEmpty()) {
                    advance(response.nextOffset());
                } else if (!paused) {
                    batch = new ReadBatch(engine, response, failures, this::onBatchFinished);
                    handled = batch;
                }
            }
        }
        if (response == null) {
            backOff(failure == null ? new IllegalStateException("no response") : failure);
            return;
        }
        outageLog.recovered();
        if (batch != null) {
            workers.add(batch.pieces(topic.countMax()));
        } else {
            readNext();
        }
    }

    /**
     * Updates the offset and reports it. Runs under the lock, so that the final commit after a stop
     * sees every offset reported before the stop, and no offset is reported after that commit.
     */
    private void advance(long nextOffset) {
        if (nextOffset != offset) {
            offset = nextOffset;
            positions.moved(partition, nextOffset, ReaderState.of(history).epoch());
        }
    }

    private void backOff(Throwable failure) {
        if (!isIdle()) {
            outageLog.failed(failure, BACKOFF);
            engine.schedule(BACKOFF, this::readNext);
        }
    }

    private synchronized boolean isIdle() {
        return paused || stopping;
    }

    private void onBatchFinished() {
        boolean ends;
        boolean whole;
        synchronized (this) {
            ReadBatch batch = Objects.requireNonNull(handled, "handled");
            whole = batch.isComplete();
            advance(batch.completedOffset(partition, offset));
            handled = null;
            ends = stopping;
        }
        if (ends) {
            stopped.complete(null);
        } else if (whole) {
            readNext();
        } else {
            engine.schedule(BACKOFF, this::readNext);
        }
    }
}
