package io.ternmq.bench.throughput;

import io.ternmq.bench.measure.DiskCounters;
import io.ternmq.bench.measure.JsonLine;
import io.ternmq.bench.measure.MachineCpu;
import io.ternmq.bench.measure.ProcessGroup;
import java.util.concurrent.ExecutionException;

/** One round of a load, which collects its metrics in {@code line}. */
record EventsRound(String topic, boolean isWarmUp, ProcessGroup server, JsonLine line) {
    static final int PARTITIONS = 6;

    interface Step {
        /** Returns the number of events. */
        long run() throws InterruptedException, ExecutionException;
    }

    /** The server's CPU time includes the background writes that the step leaves behind. */
    void measure(String name, Step step) throws InterruptedException, ExecutionException {
        System.gc(); // otherwise, collecting the producer's garbage takes up to a third of a read's CPU time
        double serverSeconds = server.cpuSeconds();
        double clientSeconds = MachineCpu.ownSeconds();
        double busySeconds = MachineCpu.busySeconds();
        long startNs = System.nanoTime();
        double count = (double) step.run();
        double seconds = (System.nanoTime() - startNs) / 1e9;
        line.put("events", (long) count)
                .put(name + "_s", count / seconds)
                .put(name + "_cores", (MachineCpu.busySeconds() - busySeconds) / seconds)
                .put(name + "_client_us", (MachineCpu.ownSeconds() - clientSeconds) * 1e6 / count);
        if (!isWarmUp) {
            DiskCounters.awaitQuiet(server);
        }
        line.put(name + "_server_us", (server.cpuSeconds() - serverSeconds) * 1e6 / count);
    }
}
