package io.ternmq.runtime.consume;

import io.ternmq.BatchSize;
import io.ternmq.Partition;
import io.ternmq.engine.Engine;
import io.ternmq.engine.Futures;
import io.ternmq.engine.StoredMessage;
import io.ternmq.protocol.receive.Ordering;
import io.ternmq.runtime.message.Awaiting;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The messages that were read from one partition, and are not finished. A key that keeps its order is with one worker
 * at a time. While its first message waits for a retry, its later ones wait here, and the other keys go on. After a
 * stop, unfinished messages are left to be read again. Thread-safe.
 */
final class ReadWindow {

    private static final Logger LOG = LoggerFactory.getLogger(ReadWindow.class);

    /** Reading pauses while so many messages or bytes wait behind failed ones. */
    static final int COUNT_MAX = 4_096;

    private static final long BYTES_MAX = 16 << 20;

    /** The delay after a failure that is not the handler's, such as that of a send-back. */
    private static final Duration BACKOFF = Duration.ofSeconds(1);

    /** A message. While it is in a piece, only that piece's thread uses it. */
    static final class Entry {
        private StoredMessage message;
        private final long offset;
        private final long bytes;
        private boolean hasWaited;

        /** Null if no other message waits for this one. */
        private final @Nullable String key;

        private Entry(StoredMessage message, long offset, @Nullable String key) {
            this.message = message;
            this.offset = offset;
            this.bytes = message.contentBytes();
            this.key = key;
        }

        StoredMessage message() {
            return message;
        }

        boolean isOrdered() {
            return key != null;
        }

        /** Returns whether it has waited behind a failure, and so may have been read long ago. */
        boolean hasWaited() {
            return hasWaited;
        }

        void countAttempt() {
            message = message.withAttempt(message.attempt() + 1);
        }
    }

    /** A message that its piece gives back, to be handled after a delay. */
    record Returned(Entry entry, Duration delay) {
        static Returned skipped(Entry entry) {
            return new Returned(entry, Duration.ZERO);
        }

        static Returned afterBackoff(Entry entry) {
            return new Returned(entry, BACKOFF);
        }
    }

    /** Runs pieces, and learns when none is left. Called without a lock. */
    interface Owner {
        void dispatch(List<List<Entry>> pieces);

        void onSettled();
    }

    private final Engine engine;
    private final Partition partition;
    private final Ordering ordering;
    private final BatchSize batchSize;
    private final Owner owner;

    private final SequencedSet<Entry> unfinished = new LinkedHashSet<>();

    /** The keys that a piece has, or that wait for a delay, each with the messages that have to wait. */
    private final Map<String, Deque<Entry>> busyKeys = new HashMap<>();

    private final Map<Object, Engine.Scheduled> timers = new HashMap<>();

    /** The newest messages, while they are too few for a batch. */
    private final List<Entry> filling = new ArrayList<>();

    private @Nullable Supplier<List<List<Entry>>> fillingTimer;
    private long bytes;

    /** The pieces and send-backs in progress. */
    private int activeCount;

    /** The timers that stop the reading, because the executor or the engine has failed. */
    private int backoffCount;

    private boolean isPaused;
    private boolean isStopping;

    ReadWindow(Engine engine, Partition partition, Ordering ordering, BatchSize batchSize, Owner owner) {
        this.engine = engine;
        this.partition = partition;
        this.ordering = ordering;
        this.batchSize = batchSize;
        this.owner = owner;
    }

    Ordering ordering() {
        return ordering;
    }

    /**
     * Adds the messages of a read, and returns the pieces that the caller must dispatch.
     *
     * @param readOffset where the read began. It stands for the offset of a retried message, which reports its original
     */
    synchronized List<List<Entry>> add(List<StoredMessage> messages, long readOffset) {
        for (StoredMessage message : messages) {
            String key = ordering == Ordering.NONE ? "" : message.orderingKey();
            long offset = message.partition().equals(partition) ? message.offset() : readOffset;
            var entry = new Entry(message, offset, ordering.covers(key) ? key : null);
            unfinished.add(entry);
            bytes += entry.bytes;
            filling.add(entry);
        }
        int rest = filling.size() % batchSize.countMax();
        List<List<Entry>> pieces = admit(filling.size() - (rest < batchSize.countMin() ? rest : 0));
        if (!filling.isEmpty() && fillingTimer == null) {
            Supplier<List<List<Entry>>> onTimeout = () -> admit(filling.size());
            fillingTimer = onTimeout;
            schedule(batchSize.waitMax(), onTimeout);
        }
        return pieces;
    }

    /** Starts the batch that waits to be filled. Returns whether any message is with a worker. */
    boolean flush() {
        List<List<Entry>> pieces;
        synchronized (this) {
            pieces = isStopping ? List.of() : admit(filling.size());
        }
        dispatch(pieces);
        return !isSettled();
    }

    /** Lets the first messages of those that fill a batch start, unless their keys are busy. */
    private List<List<Entry>> admit(int count) {
        if (count == 0) {
            return List.of();
        }
        Engine.Scheduled timer = timers.remove(fillingTimer);
        if (timer != null) {
            timer.cancel();
        }
        fillingTimer = null;
        List<Entry> ready = new ArrayList<>(count);
        List<Entry> admitted = filling.subList(0, count);
        for (Entry entry : admitted) {
            Deque<Entry> waiting = entry.key == null ? null : busyKeys.get(entry.key);
            (waiting == null ? ready : waiting).add(entry);
        }
        admitted.clear();
        return start(ready);
    }

    private List<List<Entry>> start(List<Entry> ready) {
        for (Entry entry : ready) {
            if (entry.key != null) {
                busyKeys.computeIfAbsent(entry.key, _ -> new ArrayDeque<>(0));
            }
        }
        // What fits into one call keeps the order of its offsets.
        List<List<Entry>> pieces = !ready.isEmpty() && ready.size() <= batchSize.countMax() && ordering != Ordering.ALL
                ? List.of(ready)
                : KeyRuns.pieces(ready, Entry::message, ordering, batchSize.countMax());
        activeCount += pieces.size();
        return pieces;
    }

    synchronized void finish(List<Entry> entries) {
        for (Entry entry : entries) {
            if (unfinished.remove(entry)) {
                bytes -= entry.bytes;
            }
        }
    }

    /**
     * Ends a piece, once each of its messages is finished, being sent back, or among those returned.
     *
     * @param returned in their order. A key waits for the delay of its first one
     */
    void end(List<Entry> piece, List<Returned> returned) {
        List<List<Entry>> next;
        synchronized (this) {
            Map<String, Duration> delays = new HashMap<>();
            for (Returned each : returned.reversed()) {
                Entry entry = each.entry();
                Deque<Entry> waiting = entry.key == null ? null : busyKeys.get(entry.key);
                if (waiting == null) {
                    backOff(() -> start(List.of(entry)));
                } else {
                    waiting.addFirst(entry);
                    delays.put(entry.key, each.delay());
                }
            }
            List<Entry> ready = new ArrayList<>();
            for (String key : keysOf(piece)) {
                Duration delay = delays.getOrDefault(key, Duration.ZERO);
                if (delay.isPositive()) {
                    schedule(delay, () -> start(release(key)));
                } else {
                    ready.addAll(release(key));
                }
            }
            next = isStopping ? List.of() : start(ready);
        }
        dispatch(next);
        leave();
    }

    private static SequencedSet<String> keysOf(List<Entry> piece) {
        SequencedSet<String> keys = new LinkedHashSet<>();
        for (Entry entry : piece) {
            if (entry.key != null) {
                keys.add(entry.key);
            }
        }
        return keys;
    }

    private List<Entry> release(String key) {
        Deque<Entry> waiting = busyKeys.remove(key);
        if (waiting == null) {
            return List.of();
        }
        waiting.forEach(entry -> entry.hasWaited = true);
        return List.copyOf(waiting);
    }

    /** Finishes a message once the action has succeeded. Call it while the message's piece is running. */
    void sendBack(Entry entry, Supplier<CompletableFuture<Void>> action) {
        synchronized (this) {
            activeCount++;
        }
        trySendBack(entry, action);
    }

    private void trySendBack(Entry entry, Supplier<CompletableFuture<Void>> action) {
        var _ = Futures.of(action).whenComplete((_, failure) -> {
            if (failure == null) {
                finish(List.of(entry));
            } else {
                LOG.warn(
                        "Failed to send back message {}, retrying in {}",
                        entry.message,
                        BACKOFF,
                        Awaiting.cause(failure));
                sendBackLater(entry, action);
            }
            leave();
        });
    }

    private synchronized void sendBackLater(Entry entry, Supplier<CompletableFuture<Void>> action) {
        if (!isStopping) {
            backoffCount++;
            timers.put(entry, engine.schedule(BACKOFF, () -> {
                synchronized (this) {
                    if (timers.remove(entry) == null) {
                        return;
                    }
                    backoffCount--;
                    activeCount++;
                }
                trySendBack(entry, action);
            }));
        }
    }

    private void backOff(Supplier<List<List<Entry>>> pieces) {
        backoffCount++;
        schedule(BACKOFF, () -> {
            backoffCount--;
            return pieces.get();
        });
    }

    /** @param pieces runs under the lock, unless the window stops first. A pause postpones it */
    private void schedule(Duration delay, Supplier<List<List<Entry>>> pieces) {
        if (!isStopping) {
            timers.put(pieces, engine.schedule(delay, () -> dispatch(onDue(pieces))));
        }
    }

    private synchronized List<List<Entry>> onDue(Supplier<List<List<Entry>>> pieces) {
        if (timers.remove(pieces) == null) {
            return List.of();
        }
        if (isPaused) {
            schedule(BACKOFF, pieces);
            return List.of();
        }
        return pieces.get();
    }

    private void dispatch(List<List<Entry>> pieces) {
        if (!pieces.isEmpty()) {
            owner.dispatch(pieces);
        }
    }

    private void leave() {
        synchronized (this) {
            if (--activeCount > 0) {
                return;
            }
        }
        owner.onSettled();
    }

    synchronized void setPaused(boolean paused) {
        isPaused = paused;
    }

    /** Starts no more handlers and no more retries. */
    synchronized void stop() {
        isStopping = true;
        timers.values().forEach(Engine.Scheduled::cancel);
        timers.clear();
    }

    synchronized boolean isStopping() {
        return isStopping;
    }

    synchronized boolean isSettled() {
        return activeCount == 0;
    }

    synchronized boolean hasRoom() {
        return activeCount == 0 && backoffCount == 0 && unfinished.size() < COUNT_MAX && bytes < BYTES_MAX;
    }

    /** Returns the offset below which all messages are finished. */
    synchronized long completedOffset(long readOffset) {
        return unfinished.isEmpty() ? readOffset : Math.min(readOffset, unfinished.getFirst().offset);
    }
}
