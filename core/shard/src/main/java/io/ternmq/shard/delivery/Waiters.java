package io.ternmq.shard.delivery;

import io.ternmq.admin.problem.Limit;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.protocol.limit.MemoryAccount;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.shard.command.AwaitMessages;
import io.ternmq.shard.command.Command;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.agrona.collections.Int2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A shard's long-polling consumers, indexed by queue and by deadline. An append marks the matching waiters ready, and
 * they complete after the commit. No periodic scan is needed. Shard thread only.
 */
public final class Waiters {
    /** The maximum number of waiters. Further ones are rejected as busy. */
    public static final int COUNT_MAX = LimitKind.LONG_POLLS.max();

    private final Int2ObjectHashMap<List<Waiting>> byQueue = new Int2ObjectHashMap<>();
    private final Deadlines deadlines = new Deadlines();
    private final List<Command> ready = new ArrayList<>();
    private final Limit limit;
    private final MemoryAccount memory;
    private int count;
    private long heapBytes;

    public Waiters(MemoryAccount memory) {
        this.memory = memory;
        this.limit = memory.limits().get(LimitKind.LONG_POLLS);
        limit.measure("reads by offset", () -> new Limit.Use(count, COUNT_MAX));
    }

    /** A waiter's entry in the list of one queue. */
    private final class Waiting implements Deadlines.Timed {
        private final AwaitMessages command;
        private final int queueNo;
        private final long timerId;
        private int index;

        /** The waiter's entries form a ring. */
        private Waiting next = this;

        /** @param first the waiter's entry for its first queue, which owns the timer; null to create that entry */
        Waiting(AwaitMessages command, int queueNo, int index, @Nullable Waiting first) {
            this.command = command;
            this.queueNo = queueNo;
            this.index = index;
            if (first == null) {
                this.timerId = deadlines.schedule(this, command.deadlineMs());
            } else {
                this.timerId = first.timerId;
                this.next = first.next;
                first.next = this;
            }
        }

        boolean isFirst() {
            return queueNo == command.queueNo(0);
        }

        @Override
        public void due(long nowMs) {
            markReady(this);
        }
    }

    /** Adds a waiter. If the waiter is rejected, it completes without waiting. */
    public void add(AwaitMessages command) {
        if (count >= COUNT_MAX) {
            limit.hit(command.owner().name());
            command.reject(ErrorCode.BUSY, "waiting consumers: " + COUNT_MAX + ", which is the limit; retry later");
            ready.add(command);
            return;
        }
        count++;
        heapBytes += command.heapBytes();
        Waiting first = addEntry(command, command.queueNo(0), null);
        for (int i = 1; i < command.queueCount(); i++) {
            var _ = addEntry(command, command.queueNo(i), first);
        }
    }

    private Waiting addEntry(AwaitMessages command, int queueNo, @Nullable Waiting first) {
        List<Waiting> waiting = byQueue.computeIfAbsent(queueNo, missing -> new ArrayList<>(1));
        var entry = new Waiting(command, queueNo, waiting.size(), first);
        waiting.add(entry);
        return entry;
    }

    /**
     * Wakes the waiters that match an appended message.
     *
     * @param isStable whether no open transaction holds the message back
     */
    public void messageAppended(int queueNo, int tagHash, boolean isStable) {
        if (count == 0) {
            return;
        }
        List<Waiting> waiting = byQueue.get(queueNo);
        if (waiting != null) {
            // Iterate backwards: a removal fills the gap with the last element, which has then already been visited.
            for (int i = waiting.size() - 1; i >= 0; i--) {
                Waiting waiter = waiting.get(i);
                boolean isVisible = isStable || waiter.command.readsUncommitted();
                if ((isVisible && waiter.command.wants(tagHash)) || waiter.command.isAbandoned()) {
                    wake(waiter);
                }
            }
        }
    }

    /** Wakes the waiters of a queue that was deleted, or in which a transaction has ended. */
    public void wakeAll(int queueNo) {
        List<Waiting> waiting = byQueue.get(queueNo);
        if (waiting != null) {
            List.copyOf(waiting).forEach(this::wake);
        }
    }

    /** Wakes the waiters whose deadline has passed, and returns their count. */
    public int expire(long nowMs) {
        return deadlines.poll(nowMs);
    }

    /** Returns when {@link #expire} is next due, in epoch milliseconds. */
    public long nextMs(long nowMs) {
        return deadlines.nextMs(nowMs);
    }

    /** Wakes the waiters whose clients have disconnected, and returns their count. */
    public int wakeAbandoned() {
        List<Waiting> abandoned =
                waiters().filter(waiter -> waiter.command.isAbandoned()).toList();
        abandoned.forEach(this::wake);
        return abandoned.size();
    }

    public long heapBytes() {
        return heapBytes;
    }

    public int count() {
        return count;
    }

    /** Removes the ready waiters, passes them to the consumer and returns their count. Call after a commit. */
    public int drainReady(Consumer<Command> consumer) {
        int readyCount = ready.size();
        if (readyCount > 0) {
            ready.forEach(consumer);
            ready.clear();
        }
        return readyCount;
    }

    /** Wakes all waiters when the shard closes. */
    public void wakeAll() {
        waiters().toList().forEach(this::wake);
    }

    /** Returns one entry of each waiter. */
    private Stream<Waiting> waiters() {
        return byQueue.values().stream().flatMap(List::stream).filter(Waiting::isFirst);
    }

    private void wake(Waiting waiter) {
        deadlines.cancel(waiter.timerId);
        markReady(waiter);
    }

    private void markReady(Waiting waiter) {
        Waiting entry = waiter;
        do {
            remove(entry);
            entry = entry.next;
        } while (entry != waiter);
        count--;
        heapBytes -= waiter.command.heapBytes();
        memory.disown(MemoryUse.WAITING, waiter.command.owner(), waiter.command.heapBytes());
        ready.add(waiter.command);
    }

    /** Removes in constant time by swapping in the last element. */
    private void remove(Waiting entry) {
        List<Waiting> waiting = byQueue.get(entry.queueNo);
        Waiting last = waiting.remove(waiting.size() - 1);
        if (last != entry) {
            waiting.set(entry.index, last);
            last.index = entry.index;
        }
        if (waiting.isEmpty()) {
            byQueue.remove(entry.queueNo);
        }
    }
}
