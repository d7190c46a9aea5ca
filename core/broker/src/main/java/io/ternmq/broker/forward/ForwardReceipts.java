package io.ternmq.broker.forward;

import io.ternmq.shard.copy.ForwardQueues;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Tells those who wait for a forward queue's messages where the destination has stored them. Thread-safe. */
final class ForwardReceipts {
    private static final long WAIT_MS_MAX = 10_000;
    /** Receipts are kept because a message can arrive before its sender begins to wait. */
    private static final int KEPT_MAX = 1_024;

    private final ForwardQueues.StoredAt somewhere;
    private final NavigableMap<Long, ForwardQueues.StoredAt> recent = new TreeMap<>();
    private final NavigableMap<Long, CompletableFuture<ForwardQueues.StoredAt>> waiting = new TreeMap<>();
    private long end;
    /** After a timeout, nobody waits until the queue moves again, so an unreachable shard holds up no other work. */
    private boolean isStalled;

    ForwardReceipts(int destination) {
        this.somewhere = new ForwardQueues.StoredAt(destination, 0, -1, false);
    }

    synchronized CompletableFuture<ForwardQueues.StoredAt> await(long offset) {
        if (offset < end) {
            return CompletableFuture.completedFuture(recent.getOrDefault(offset, somewhere));
        }
        if (isStalled) {
            return CompletableFuture.failedFuture(new TimeoutException());
        }
        return waiting.computeIfAbsent(offset, absent -> new CompletableFuture<>())
                .orTimeout(WAIT_MS_MAX, TimeUnit.MILLISECONDS)
                .whenComplete((stored, failure) -> {
                    if (failure != null) {
                        giveUp();
                    }
                });
    }

    synchronized void add(long offset, ForwardQueues.StoredAt stored) {
        recent.put(offset, stored);
        if (recent.size() > KEPT_MAX) {
            recent.pollFirstEntry();
        }
    }

    /** Call when the destination has all messages before the offset. */
    synchronized void advanceTo(long offset) {
        isStalled &= offset == end;
        end = offset;
        while (!waiting.isEmpty() && waiting.firstKey() < end) {
            var first = waiting.pollFirstEntry();
            first.getValue().complete(recent.getOrDefault(first.getKey(), somewhere));
        }
    }

    synchronized void giveUp() {
        var abandoned = List.copyOf(waiting.values());
        isStalled |= !abandoned.isEmpty();
        waiting.clear();
        abandoned.forEach(future -> future.completeExceptionally(new TimeoutException()));
    }
}
