package io.ternmq.checker.testbed;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * How long each thread of some processes has so far been ready to run without getting a CPU, as Linux counts it. A
 * thread that waits for a lock, a timer or a disk adds nothing, so a stall in the product does not look like
 * starvation.
 */
record RunQueueDelays(Map<Path, Long> nanosByThread) {
    static RunQueueDelays of(List<ProcessHandle> processes) {
        Map<Path, Long> nanos = new HashMap<>();
        for (ProcessHandle process : processes) {
            File[] threads = new File("/proc/" + process.pid() + "/task").listFiles();
            for (File thread : Objects.requireNonNullElse(threads, new File[0])) {
                read(thread.toPath(), nanos);
            }
        }
        return new RunQueueDelays(nanos);
    }

    private static void read(Path thread, Map<Path, Long> nanos) {
        try {
            // The JIT's compilers wait a lot on a busy machine, but nothing waits for them.
            if (!Files.readString(thread.resolve("comm")).contains("Compiler")) {
                String[] fields = Files.readString(thread.resolve("schedstat")).split(" ", -1);
                nanos.put(thread, Long.parseLong(fields[1]));
            }
        } catch (IOException ended) {
            // A thread that has ended is no evidence.
        }
    }

    /** Returns the delay of the thread that has waited longest since then, among those that both samples have. */
    long longestMicrosSince(RunQueueDelays earlier) {
        return nanosByThread.entrySet().stream()
                        .mapToLong(now ->
                                now.getValue() - earlier.nanosByThread.getOrDefault(now.getKey(), now.getValue()))
                        .reduce(0, Math::max)
                / 1_000;
    }
}
