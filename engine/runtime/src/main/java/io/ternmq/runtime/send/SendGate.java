package io.ternmq.runtime.send;

import io.ternmq.BusyException;
import io.ternmq.ClosedException;
import io.ternmq.Message;
import io.ternmq.Partition;
import io.ternmq.engine.Engine;
import io.ternmq.engine.Wakeups;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Admits sends and tracks them, so that closing the instance can wait for them. While a topic's partitions are being
 * looked up, all sends to that topic are queued, so that a new send cannot overtake a waiting send. Thread-safe.
 */
public final class SendGate {

    /** The maximum number of sends per topic that wait for a partition lookup. */
    private static final int WAITING_MAX = 10_000;

    /** The maximum number of failed sends that wait for a retry. */
    private static final int RETRIES_MAX = 10_000;

    /** The maximum number of sends that wait behind a failed send with their key. */
    private static final int HELD_MAX = 100_000;

    /** How long close waits for in-flight sends. Engines respond or time out sooner. */
    private static final long CLOSE_TIMEOUT_MS = 10_000;

    private final Engine engine;
    private final Wakeups wakeups;
    private final Map<String, Queue<Consumer<CompletableFuture<List<Partition>>>>> queues = new HashMap<>();
    private volatile boolean isEmpty = true;
    private final Set<PendingRetry> pendingRetries = ConcurrentHashMap.newKeySet();
    private final Map<KeySequence.Key, KeySequence> sequences = new ConcurrentHashMap<>();
    private final AbandonedCalls abandoned = new AbandonedCalls();
    private final AsyncSends asyncSends = new AsyncSends();
    private final Object listOrder = new Object();
    private final AtomicInteger heldCount = new AtomicInteger();
    private final LongAdder started = new LongAdder();
    private final LongAdder ended = new LongAdder();
    private volatile boolean closed;

    /** One send or several that wait for their next attempt. Exactly one of the methods is called. */
    interface PendingRetry {

        void retry();

        void fail(Throwable cause);
    }

    /** One send or several that need their topic's partitions. */
    interface PendingRoute {
        void tryWith(CompletableFuture<List<Partition>> writable);
    }

    public SendGate(Engine engine) {
        this.engine = engine;
        this.wakeups = engine.wakeups();
    }

    Engine engine() {
        return engine;
    }

    AbandonedCalls abandoned() {
        return abandoned;
    }

    AsyncSends asyncSends() {
        return asyncSends;
    }

    Wakeups wakeups() {
        return wakeups;
    }

    /**
     * Admits a send. If it has to wait for the topic's partitions or for earlier sends, it is queued and resumed later.
     *
     * @return the completed lookup, or null if the send was queued
     * @throws BusyException if too many sends are queued
     * @throws ClosedException if the instance is closed
     */
    @Nullable
    CompletableFuture<List<Partition>> enter(String topic, PendingRoute send, long nowNanos) {
        if (closed) {
            throw new ClosedException("cannot send to '" + topic + "': the queue is closed");
        }
        if (isEmpty) {
            CompletableFuture<List<Partition>> writable = engine.writable(topic, nowNanos);
            if (writable.isDone()) {
                return writable;
            }
        }
        await(topic, send::tryWith);
        return null;
    }

    private void await(String topic, Consumer<CompletableFuture<List<Partition>>> send) {
        if (enqueue(topic, send)) {
            CompletableFuture<List<Partition>> writable = engine.writable(topic);
            CompletableFuture<List<Partition>> _ =
                    writable.whenComplete((partitions, failure) -> drain(topic, writable));
        }
    }

    /** Starts a send once the earlier sends with its key allow it. */
    void startInOrder(Message message, SendAttempts<?> send) {
        KeySequence.Place _ = withSequence(message, sequence -> sequence.add(send));
    }

    KeySequence sequence(Message message) {
        return sequences.computeIfAbsent(KeySequence.Key.of(message), key -> new KeySequence(this, key));
    }

    /** @param adding returns null for a sequence that has just ended */
    KeySequence.Place withSequence(Message message, Function<KeySequence, KeySequence.@Nullable Place> adding) {
        KeySequence.Place place = null;
        while (place == null) {
            place = adding.apply(sequence(message));
        }
        return place;
    }

    /** Returns the lock under which a list takes its places. */
    Object listOrder() {
        return listOrder;
    }

    /** Ends the retries of earlier sends with the message's key, because this one does not wait for them. */
    void overtake(Message message) {
        KeySequence sequence = sequences.isEmpty() ? null : sequences.get(KeySequence.Key.of(message));
        if (sequence != null) {
            sequence.overtake();
        }
    }

    void remove(KeySequence.Key key, KeySequence sequence) {
        sequences.remove(key, sequence);
    }

    void requireRoomToHold() {
        if (heldCount.get() >= HELD_MAX) {
            throw new BusyException(HELD_MAX + " sends are already waiting for the retry of an earlier send");
        }
    }

    void countHeld(int change) {
        heldCount.addAndGet(change);
    }

    /** Counts an attempt as in flight. Must be paired with {@link #attemptEnds}. */
    void attemptBegins() {
        started.increment();
    }

    void attemptEnds() {
        ended.increment();
    }

    /** Schedules a retry. Returns false if the instance is closed or too many retries are pending. */
    boolean scheduleRetry(PendingRetry send, Duration delay) {
        if (closed || pendingRetries.size() >= RETRIES_MAX) {
            return false;
        }
        pendingRetries.add(send);
        try {
            engine.schedule(delay, () -> {
                if (pendingRetries.remove(send)) {
                    send.retry();
                }
            });
        } catch (ClosedException e) {
            return !pendingRetries.remove(send);
        }
        if (closed) {
            failPendingRetries();
        }
        return true;
    }

    /** Rejects new sends, fails pending retries and waits for in-flight sends. An interrupted caller does not wait. */
    public void close() {
        closed = true;
        failPendingRetries();
        for (long ms = 0; ms < CLOSE_TIMEOUT_MS && ended.sum() < started.sum(); ms++) {
            LockSupport.parkNanos(this, TimeUnit.MILLISECONDS.toNanos(1));
        }
    }

    private void failPendingRetries() {
        for (PendingRetry send : Set.copyOf(pendingRetries)) {
            if (pendingRetries.remove(send)) {
                send.fail(new ClosedException("the queue was closed before the message could be sent"));
            }
        }
    }

    /** Queues a send and returns whether it is the first for its topic. */
    private synchronized boolean enqueue(String topic, Consumer<CompletableFuture<List<Partition>>> send) {
        Queue<Consumer<CompletableFuture<List<Partition>>>> queue = queues.get(topic);
        boolean isFirst = queue == null;
        if (queue == null) {
            queue = new ArrayDeque<>();
            queues.put(topic, queue);
            isEmpty = false;
        }
        if (queue.size() >= WAITING_MAX) {
            throw new BusyException(
                    "topic '" + topic + "': " + WAITING_MAX + " sends are already waiting for the partition lookup");
        }
        queue.add(send);
        return isFirst;
    }

    private void drain(String topic, CompletableFuture<List<Partition>> writable) {
        for (Consumer<CompletableFuture<List<Partition>>> send = next(topic); send != null; send = next(topic)) {
            send.accept(writable);
        }
    }

    private synchronized @Nullable Consumer<CompletableFuture<List<Partition>>> next(String topic) {
        Queue<Consumer<CompletableFuture<List<Partition>>>> queue = queues.get(topic);
        Consumer<CompletableFuture<List<Partition>>> next = queue == null ? null : queue.poll();
        if (next == null) {
            queues.remove(topic);
            isEmpty = queues.isEmpty();
        }
        return next;
    }
}
