package io.ternmq.compatibility;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/** Sends one message after the other, whatever happens, and notes what was acknowledged and the longest time without that. */
final class SteadySender implements AutoCloseable {
    /** Sends a message. Returns the number that it has in its queue, or throws when nobody said that it is stored. */
    @FunctionalInterface
    interface Way {
        long send(String body) throws Exception;
    }

    /** A soak has the machine to itself. */
    private static final long PAUSE_MS = Integer.getInteger("ternmq.cluster.rounds", 1) > 2 ? 5 : 100;

    private final String name;
    private final Way way;
    private final Map<String, Long> acknowledged = new ConcurrentHashMap<>();
    private final Thread thread = new Thread(this::run, "sender");
    private volatile boolean ended;
    private volatile long lastNanos = System.nanoTime();
    private volatile long longestNanos;
    private final AtomicInteger refusedCount = new AtomicInteger();
    private volatile String lastProblem = "";

    /** @param name begins each message, before its number */
    SteadySender(String name, Way way) {
        this.name = name;
        this.way = way;
        thread.start();
    }

    private void run() {
        for (int number = 0; !ended; number++) {
            String body = name + "-" + number;
            try {
                acknowledged.put(body, way.send(body));
                long nowNanos = System.nanoTime();
                longestNanos = Math.max(longestNanos, nowNanos - lastNanos);
                lastNanos = nowNanos;
            } catch (InterruptedException e) {
                return;
            } catch (Exception e) { // not acknowledged: it may be there or not
                refusedCount.incrementAndGet();
                lastProblem = String.valueOf(e);
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(PAUSE_MS)); // the pace leaves CPU time for the servers
        }
    }

    String name() {
        return name;
    }

    /** By what was sent: its number in its queue. */
    Map<String, Long> acknowledged() {
        return acknowledged;
    }

    /** Begins to look for the longest time without an acknowledgement anew. */
    void forgetLongest() {
        longestNanos = 0;
    }

    String report() {
        long ms = TimeUnit.NANOSECONDS.toMillis(longestNanos);
        return name + ": " + ms + " ms" + ", " + refusedCount + " errors so far";
    }

    /** @return how often it gave a message up */
    int refusedCount() {
        return refusedCount.get();
    }

    String lastProblem() {
        return lastProblem;
    }

    @Override
    public void close() {
        ended = true;
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
