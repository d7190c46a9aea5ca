package io.ternmq.bench.measure;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Measures a server's CPU time while messages arrive at even intervals. Fails if a message is lost.
 *
 * @param rate messages a second
 */
public record PacedRun(int rate, long warmUpMs, long measuredMs) {
    /** At the measured rate, a JIT compiler would need minutes to reach the state of a long-running server. */
    private static final int WARM_UP_FACTOR = 5;

    private static final int IN_FLIGHT_MAX = 1_000;
    private static final long STALL_NS_MAX = TimeUnit.SECONDS.toNanos(60);
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(1);

    public PacedRun withWarmUpMs(long newWarmUpMs) {
        return new PacedRun(rate, newWarmUpMs, measuredMs);
    }

    public JsonLine measure(PacedClient client, ProcessGroup server) throws IOException {
        send(client, (long) rate * WARM_UP_FACTOR, warmUpMs * 2 / 3);
        send(client, rate, warmUpMs / 3);
        double compilerSeconds = -server.compilerCpuSeconds();
        double cpuSeconds = -server.cpuSeconds();
        long startNs = System.nanoTime();
        long count = send(client, rate, measuredMs);
        cpuSeconds += server.cpuSeconds();
        compilerSeconds += server.compilerCpuSeconds();
        double seconds = (System.nanoTime() - startNs) / 1e9;
        return new JsonLine()
                .put("msg_s", count / seconds)
                .put("server_cpu_pct", 100 * cpuSeconds / seconds)
                .put("server_cpu_us_per_msg", 1e6 * cpuSeconds / count)
                .put("of_which_jit_us", 1e6 * Math.max(0, compilerSeconds) / count);
    }

    /** Returns the number of messages, once all have completed. */
    private static long send(PacedClient client, long perSecond, long durationMs) throws IOException {
        long before = client.completedCount();
        long startNs = System.nanoTime();
        long durationNs = TimeUnit.MILLISECONDS.toNanos(durationMs);
        long count = 0;
        while (System.nanoTime() - startNs < durationNs) {
            LockSupport.parkNanos(startNs + count * 1_000_000_000 / perSecond - System.nanoTime());
            await(client, before + count - IN_FLIGHT_MAX);
            client.send();
            count++;
        }
        await(client, before + count);
        return count;
    }

    private static void await(PacedClient client, long count) throws IOException {
        long startNs = System.nanoTime();
        while (client.completedCount() < count) {
            if (System.nanoTime() - startNs > STALL_NS_MAX) {
                throw new IOException("completed messages: " + client.completedCount() + " (expected: " + count + ")");
            }
            LockSupport.parkNanos(POLL_NS);
        }
    }
}
