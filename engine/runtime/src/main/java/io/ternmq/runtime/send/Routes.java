package io.ternmq.runtime.send;

import io.ternmq.BusyException;
import io.ternmq.ClosedException;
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
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Admits sends and tracks them until close. While a topic's partitions are being looked up, its sends are queued so
 * that later ones cannot overtake them. Thread-safe.
 */
public final class Routes {

    /** The maximum number of sends per topic that wait for a partition lookup. */
    private static final int WAITING_MAX = 10_000;

    /** The maximum number of failed sends that wait for a retry. */
    private static final int TRIED_AGAIN_MAX = 10_000;

    /** How long close waits for in-flight sends. Engines respond or time out sooner. */
    private static final long END_MS_MAX = 10_000;

    private final Engine engine;
    private final Wakeups wakeups;
    private final Map<String, Queue<Consumer<CompletableFuture<List<Partition>>>>> lines = new HashMap<>();
    private volatile boolean isEmpty = true;
    private final Set<SendAttempts<?>> waiting = ConcurrentHashMap.newKeySet();
    private final LongAdder begun = new LongAdder();
    private final LongAdder ended = new LongAdder();
    private volatile boolean closed;

    public Routes(Engine engine) {
        this.engine = engine;
        this.wakeups = engine.wakeups();
    }

    Engine engine() {
        return engine;
    }

    Wakeups wakeups() {
        return wakeups;
    }

    /**
     * Runs a send once the topic's partitions are known and earlier queued sends have run.
     *
     * @param send receives the completed lookup
     * @throws BusyException if too many sends are queued
     * @throws ClosedException if the instance is closed
     */
    void enter(String topic, Consumer<CompletableFuture<List<Partition>>> send) {
        if (closed) {
            throw new ClosedException("cannot send to '" + topic + "': the queue is closed");
        }
        if (isEmpty) {
            CompletableFuture<List<Partition>> writable = engine.writable(topic);
            if (writable.isDone()) {
                send.accept(writable);
                return;
            }
        }
        if (line(topic, send)) {
            CompletableFuture<List<Partition>> writable = engine.writable(topic);
            CompletableFuture<List<Partition>> unused =
                    writable.whenComplete((partitions, failure) -> drain(topic, writable));
        }
    }

    /** Counts an attempt as in flight. Must be paired with {@link #attemptEnds}. */
    void attemptBegins() {
        begun.increment();
    }

    void attemptEnds() {
        ended.increment();
    }

    /** Schedules a retry. Returns false if the instance is closed or too many retries are pending. */
    boolean tryLater(SendAttempts<?> send, Duration delay) {
        if (closed || waiting.size() >= TRIED_AGAIN_MAX) {
            return false;
        }
        waiting.add(send);
        try {
            engine.schedule(delay, () -> {
                if (waiting.remove(send)) {
                    send.tryAgain();
                }
            });
        } catch (ClosedException e) {
            return !waiting.remove(send);
        }
        if (closed) {
            failWaiting();
        }
        return true;
    }

    /** Rejects new sends, fails pending retries and waits for in-flight sends. An interrupted caller does not wait. */
    public void close() {
        closed = true;
        failWaiting();
        for (long ms = 0; ms < END_MS_MAX && ended.sum() < begun.sum(); ms++) {
            LockSupport.parkNanos(this, TimeUnit.MILLISECONDS.toNanos(1));
        }
    }

    private void failWaiting() {
        for (SendAttempts<?> send : Set.copyOf(waiting)) {
            if (waiting.remove(send)) {
                send.end(new ClosedException("the queue was closed before the message could be sent"));
            }
        }
    }

    /** Queues a send and returns whether it is the first for its topic. */
    private synchronized boolean line(String topic, Consumer<CompletableFuture<List<Partition>>> send) {
        Queue<Consumer<CompletableFuture<List<Partition>>>> line = lines.get(topic);
        boolean isFirst = line == null;
        if (line == null) {
            line = new ArrayDeque<>();
            lines.put(topic, line);
            isEmpty = false;
        }
        if (line.size() >= WAITING_MAX) {
            throw new BusyException("topic '" + topic + "': " + WAITING_MAX + " sends are already waiting for the partition lookup");
        }
        line.add(send);
        return isFirst;
    }

    private void drain(String topic, CompletableFuture<List<Partition>> writable) {
        for (Consumer<CompletableFuture<List<Partition>>> send = next(topic); send != null; send = next(topic)) {
            send.accept(writable);
        }
    }

    private synchronized @Nullable Consumer<CompletableFuture<List<Partition>>> next(String topic) {
        Queue<Consumer<CompletableFuture<List<Partition>>>> line = lines.get(topic);
        Consumer<CompletableFuture<List<Partition>>> next = line == null ? null : line.poll();
        if (next == null) {
            lines.remove(topic);
            isEmpty = lines.isEmpty();
        }
        return next;
    }
}
