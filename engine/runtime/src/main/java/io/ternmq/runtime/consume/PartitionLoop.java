package io.ternmq.runtime.consume;

import io.ternmq.Filter;
import io.ternmq.Partition;
import io.ternmq.engine.Engine;
import io.ternmq.engine.ReadRequest;
import io.ternmq.engine.ReadResponse;
import io.ternmq.engine.ReaderState;
import io.ternmq.engine.StoredMessage;
import io.ternmq.protocol.receive.Ordering;
import io.ternmq.runtime.read.Positions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The fetch loop of one partition: reads a batch, waits until no handler has any of it, then reads the next. Thread-safe. */
final class PartitionLoop implements ReadWindow.Owner {

    private static final Logger LOG = LoggerFactory.getLogger(PartitionLoop.class);
    private static final Duration WAIT = Duration.ofSeconds(20);
    private static final Duration BACKOFF = Duration.ofSeconds(1);

    /** How often a loop looks whether another member has handled the message that it waits for. */
    private static final Duration TURN_POLL = Duration.ofMillis(50);

    private static final long NONE = -1;

    private final Engine engine;
    private final ConsumerPlan plan;
    private final TopicPlan topic;
    private final Workers<ReadPiece> workers;
    private final Partition partition;
    private final Positions positions;
    private final TopicReading.Options options;
    private final TopicShare share;
    private final OutageLog outageLog;
    private final ReadWindow window;
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();
    private @Nullable CompletableFuture<ReadResponse> reading;
    private @Nullable Object history;

    /** The offset of the first unfinished message. */
    private long offset;

    private long readOffset;

    /** The group's committed offset, as last seen in a contested topic. */
    private long committed;

    /** The offset of another member's message, behind which this loop must not read yet; or {@link #NONE}. */
    private long awaited = NONE;

    private boolean isAwaitingTurn;
    private boolean isCheckingMembers;
    private boolean started;
    private boolean paused;
    private boolean stopping;

    /** @param workers shared by all partitions of the topic */
    PartitionLoop(
            Engine engine,
            ConsumerPlan plan,
            TopicPlan topic,
            Workers<ReadPiece> workers,
            Partition partition,
            TopicReading.Options options,
            TopicShare share) {
        this.engine = engine;
        this.plan = plan;
        this.topic = topic;
        this.workers = workers;
        this.partition = partition;
        this.options = options;
        this.positions = options.positions();
        this.share = share;
        this.outageLog = new OutageLog(LOG, "Reading " + partition);
        // A message of the retry topic has left the order of its key already.
        Ordering ordering = RetryTopic.contains(partition) ? Ordering.NONE : plan.ordering();
        this.window = new ReadWindow(engine, partition, ordering, topic.size(), this);
    }

    synchronized void start(long fromOffset, int epoch, boolean startsPaused) {
        offset = fromOffset;
        readOffset = fromOffset;
        committed = fromOffset;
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
        window.setPaused(false);
        readNext();
    }

    /** See {@link TopicConsumption#flush}. */
    boolean flush() {
        return window.flush();
    }

    void pause() {
        CompletableFuture<ReadResponse> open;
        synchronized (this) {
            paused = true;
            window.setPaused(true);
            open = reading;
        }
        cancel(open);
    }

    CompletableFuture<Void> stop() {
        CompletableFuture<ReadResponse> open;
        synchronized (this) {
            stopping = true;
            open = reading;
            window.stop();
        }
        cancel(open);
        completeIfStopped();
        return stopped;
    }

    private void completeIfStopped() {
        synchronized (this) {
            if (!stopping || !window.isSettled()) {
                return;
            }
            advance();
            if (isCheckingMembers) {
                return;
            }
        }
        stopped.complete(null);
    }

    private void cancel(@Nullable CompletableFuture<ReadResponse> open) {
        if (open != null) {
            open.cancel(false);
        }
    }

    private synchronized void readNext() {
        boolean isBusy = !window.hasRoom() || reading != null || isAwaitingTurn;
        if (!started || paused || stopping || isBusy || workers.isShutdown()) {
            return;
        }
        if (readOffset == awaited && committed <= awaited) {
            isAwaitingTurn = true;
            engine.schedule(Duration.ZERO, this::pollTurn);
            return;
        }
        Filter filter = share.isContested() ? Filter.all() : topic.filter();
        int count = plan.concurrency() * topic.countMax();
        reading = engine.read(new ReadRequest(plan.group(), partition, readOffset, filter, count, WAIT, history));
        CompletableFuture<ReadResponse> _ = reading.whenComplete(this::onResponse);
    }

    /** Commits the way up to the awaited message, which is the other member's signal, and looks for its commit. */
    private void pollTurn() {
        var _ = engine.committed(plan.group(), partition)
                .thenCompose(found -> {
                    onCommitted(found.orElse(0));
                    return positions.commit();
                })
                .whenComplete((nothing, failure) -> {
                    synchronized (this) {
                        if (committed <= awaited && !paused && !stopping) {
                            engine.schedule(failure == null ? TURN_POLL : BACKOFF, this::pollTurn);
                            return;
                        }
                        isAwaitingTurn = false;
                    }
                    readNext();
                });
    }

    private synchronized void onCommitted(long found) {
        committed = Math.max(committed, found);
        if (found < offset && !stopping) { // also if a late commit of the other member has overwritten it
            report();
        }
    }

    /** Keeps this member's messages, up to the first one that another member has yet to handle. */
    private ReadResponse ownPart(ReadResponse response) {
        List<StoredMessage> own = new ArrayList<>();
        for (StoredMessage message : response.messages()) {
            TopicShare.Owner owner = share.owner(message);
            if (owner == TopicShare.Owner.THIS_MEMBER) {
                own.add(message);
            } else if (owner == TopicShare.Owner.ANOTHER_MEMBER && message.offset() >= committed) {
                awaited = message.offset();
                return new ReadResponse(own, awaited, response.history());
            }
        }
        return new ReadResponse(own, response.nextOffset(), response.history());
    }

    private void onResponse(@Nullable ReadResponse response, @Nullable Throwable failure) {
        List<List<ReadWindow.Entry>> pieces = List.of();
        synchronized (this) {
            reading = null;
            if (response != null && !stopping) {
                history = response.history();
                ReadResponse own = share.isContested() ? ownPart(response) : response;
                if (own.messages().isEmpty() || !paused) {
                    pieces = window.add(own.messages(), readOffset);
                    readOffset = own.nextOffset();
                }
                if (pieces.isEmpty()) {
                    advance();
                }
            }
        }
        if (response == null) {
            backOff(failure == null ? new IllegalStateException("no response") : failure);
            return;
        }
        outageLog.recovered();
        if (pieces.isEmpty()) {
            readNext();
        } else {
            dispatch(pieces);
        }
    }

    @Override
    public void dispatch(List<List<ReadWindow.Entry>> pieces) {
        workers.add(pieces.stream()
                .map(entries -> new ReadPiece(window, entries, options.failures(), engine.queueClock()))
                .toList());
        if (workers.isShutdown()) {
            window.stop();
        }
    }

    /**
     * Updates the offset and reports it. Runs under the lock, so that the final commit after a stop
     * sees every offset reported before the stop, and no offset is reported after that commit.
     */
    private void advance() {
        long nextOffset = window.completedOffset(readOffset);
        if (nextOffset != offset) {
            offset = nextOffset;
            if (!share.isContested() || offset > committed) {
                report();
            }
        }
    }

    /** An offset behind skipped messages is reported only if no member that wants them had joined by then. */
    private void report() {
        long reached = offset;
        int epoch = ReaderState.of(history).epoch();
        MemberCheck check = options.check();
        if (check == null || !share.skips()) {
            positions.moved(partition, reached, epoch);
        } else if (!isCheckingMembers) {
            CompletableFuture<Boolean> refreshed = check.refreshed();
            isCheckingMembers = true;
            var _ = refreshed.thenAccept(isFresh -> onMembersChecked(isFresh, reached, epoch));
        }
    }

    private void onMembersChecked(boolean isFresh, long reached, int epoch) {
        boolean isOutdated = !share.covers(options.share().get()); // this loop is then replaced
        synchronized (this) {
            isCheckingMembers = false;
            if (isFresh && !isOutdated) {
                positions.moved(partition, reached, epoch);
            }
            if (!isOutdated && (isFresh ? offset != reached : !stopping)) {
                report();
            }
        }
        completeIfStopped();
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

    @Override
    public void onSettled() {
        synchronized (this) {
            advance();
        }
        completeIfStopped();
        readNext();
    }
}
