package io.ternmq.bench.matrix;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Reads the CPU time of the servers and of this client, without their JIT compilers. It reads each thread's, which Linux
 * counts in nanoseconds, because a process's has steps of 10 ms.
 *
 * @param databaseNs the CPU time of a database that this process has started
 */
record CpuMeter(List<Long> serverPids, LongSupplier databaseNs) {
    private static final int CHILDREN_USER_TICKS = 13;
    private static final long TICK_NS = 10_000_000;

    record Reading(Map<Path, Long> server, long databaseNs, Map<Path, Long> client, long commandsNs) {
        long serverNsSince(Reading before) {
            return since(server, before.server) + databaseNs - before.databaseNs;
        }

        long clientNsSince(Reading before) {
            return since(client, before.client) + commandsNs - before.commandsNs;
        }

        private static long since(Map<Path, Long> after, Map<Path, Long> before) {
            return after.entrySet().stream()
                    .mapToLong(thread -> thread.getValue() - before.getOrDefault(thread.getKey(), 0L))
                    .sum();
        }
    }

    Reading read() throws IOException {
        Map<Path, Long> client = threads(List.of(ProcessHandle.current().pid()));
        String stat = Files.readString(Path.of("/proc/self/stat"));
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        long ticks = Long.parseLong(fields[CHILDREN_USER_TICKS]) + Long.parseLong(fields[CHILDREN_USER_TICKS + 1]);
        return new Reading(threads(serverPids), databaseNs.getAsLong(), client, ticks * TICK_NS);
    }

    private static Map<Path, Long> threads(List<Long> pids) throws IOException {
        Map<Path, Long> nanos = new HashMap<>();
        for (long pid : pids) {
            try (Stream<Path> threads = Files.list(Path.of("/proc", Long.toString(pid), "task"))) {
                threads.forEach(thread -> add(thread, nanos));
            }
        }
        return nanos;
    }

    private static void add(Path thread, Map<Path, Long> nanos) {
        try {
            if (!Files.readString(thread.resolve("comm")).contains(" CompilerThre")) {
                String times = Files.readString(thread.resolve("schedstat"));
                nanos.put(thread, Long.valueOf(times.substring(0, times.indexOf(' '))));
            }
        } catch (IOException ended) {
            // A thread that has ended is left out.
        }
    }
}
