package io.ternmq.bench.measure;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * Reads statistics of a server's processes from {@code /proc}. Linux only.
 *
 * @param pids the process ids; may be empty
 */
public record ProcessGroup(List<Long> pids) {
    private static final double TICKS_PER_SECOND = 100;
    private static final int USER_TICKS = 11;
    private static final int SYSTEM_TICKS = 12;
    private static final double KIB_PER_MIB = 1_024;

    public ProcessGroup {
        pids = List.copyOf(pids);
    }

    /**
     * Parses a list such as {@code 12,34}.
     *
     * @throws NumberFormatException if it is invalid
     */
    public static ProcessGroup parse(String commaSeparated) {
        return new ProcessGroup(Arrays.stream(commaSeparated.split(",", -1))
                .filter(pid -> !pid.isBlank())
                .map(pid -> Long.valueOf(pid.trim()))
                .toList());
    }

    /** Returns the list that {@link #parse} takes. */
    public String commaSeparated() {
        return String.join(",", pids.stream().map(String::valueOf).toList());
    }

    public boolean isEmpty() {
        return pids.isEmpty();
    }

    /** Returns the total user and system CPU seconds. */
    public double cpuSeconds() {
        double seconds = 0;
        for (long pid : pids) {
            seconds += cpuSeconds(read(pid, "stat"));
        }
        return seconds;
    }

    /** Returns the part of {@link #cpuSeconds()} that the living threads of Java's JIT compilers have used. */
    public double compilerCpuSeconds() throws IOException {
        double seconds = 0;
        for (long pid : pids) {
            try (Stream<Path> threads = Files.list(Path.of("/proc", Long.toString(pid), "task"))) {
                seconds += threads.mapToDouble(ProcessGroup::compilerCpuSeconds).sum();
            }
        }
        return seconds;
    }

    private static double compilerCpuSeconds(Path thread) {
        try {
            String stat = Files.readString(thread.resolve("stat"));
            return stat.contains(" CompilerThre") ? cpuSeconds(stat) : 0;
        } catch (IOException ended) {
            return 0;
        }
    }

    private static double cpuSeconds(String stat) {
        // The name in parentheses may contain spaces, so fields are counted after it.
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        return (Long.parseLong(fields[USER_TICKS]) + Long.parseLong(fields[SYSTEM_TICKS])) / TICKS_PER_SECOND;
    }

    /** Returns the total resident memory, including mapped files. */
    public double residentMib() {
        return sum("status", "VmRSS") / KIB_PER_MIB;
    }

    /** Returns the total resident memory, excluding mapped files. */
    public double anonymousMib() {
        return sum("status", "RssAnon") / KIB_PER_MIB;
    }

    public long threadCount() {
        return sum("status", "Threads");
    }

    /** Returns the bytes of page cache dirtied so far, in whole folios, which can be far more than reach the disk. */
    public long writtenBytes() {
        return sum("io", "write_bytes");
    }

    /** Returns the bytes of all read calls so far, whether from the disk, the page cache or a socket. */
    public long readBytes() {
        return sum("io", "rchar");
    }

    private long sum(String file, String field) {
        long sum = 0;
        for (long pid : pids) {
            sum += read(pid, file)
                    .lines()
                    .filter(line -> line.startsWith(field + ":"))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("[^0-9]", "")))
                    .sum();
        }
        return sum;
    }

    private static String read(long pid, String file) {
        try {
            return Files.readString(Path.of("/proc", Long.toString(pid), file));
        } catch (IOException e) {
            throw new UncheckedIOException("process " + pid + " has ended", e);
        }
    }
}
