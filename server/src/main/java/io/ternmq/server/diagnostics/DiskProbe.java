package io.ternmq.server.diagnostics;

import io.ternmq.admin.NodeReport;
import io.ternmq.log.DataFormat;
import io.ternmq.log.fault.LogOpenException;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/** Measures the free space and the fsync latency of a data directory's disk. Thread-safe. */
final class DiskProbe {
    private static final int FSYNCS_MAX = 21;
    private static final long DURATION_NS_MAX = TimeUnit.SECONDS.toNanos(1);
    private static final int PAGE_BYTES = 4096;

    private static final long WAIT_MS_MAX = 5_000;

    private final NanoClock clock;
    private @Nullable CompletableFuture<NodeReport.Disk> running;

    DiskProbe(NanoClock clock) {
        this.clock = clock;
    }

    /**
     * Measures the disk. Failures are reported in the result, not thrown. A disk that hangs must not take the caller's
     * thread, which the health checks need too, so after five seconds the result has that time as its latency.
     */
    NodeReport.Disk measure(Path directory, long reserveBytes) {
        NodeReport.Disk measured = start(directory, reserveBytes)
                .copy()
                .completeOnTimeout(null, WAIT_MS_MAX, TimeUnit.MILLISECONDS)
                .join();
        if (measured != null) {
            return measured;
        }
        NodeReport.Disk disk = measureSpace(directory, type(directory), reserveBytes);
        long micros = TimeUnit.MILLISECONDS.toMicros(WAIT_MS_MAX);
        return new NodeReport.Disk(
                disk.directory(),
                disk.type(),
                disk.freeBytes(),
                disk.totalBytes(),
                reserveBytes,
                micros,
                micros,
                disk.problem());
    }

    /** Callers share a measurement that is running. */
    private synchronized CompletableFuture<NodeReport.Disk> start(Path directory, long reserveBytes) {
        if (running == null || running.isDone()) {
            running = CompletableFuture.supplyAsync(() -> write(directory, reserveBytes), work -> {
                var thread = new Thread(work, "tern-disk-probe");
                thread.setDaemon(true);
                thread.start();
            });
        }
        return running;
    }

    private NodeReport.Disk write(Path directory, long reserveBytes) {
        String name = directory.toAbsolutePath().normalize().toString();
        String problem;
        try {
            DataFormat.check(directory);
            FileStore store = Files.getFileStore(directory);
            long[] micros = fsyncMicros(directory, clock);
            return new NodeReport.Disk(
                    name,
                    store.type(),
                    store.getUsableSpace(),
                    store.getTotalSpace(),
                    reserveBytes,
                    micros[micros.length / 2],
                    micros[micros.length - 1],
                    null);
        } catch (LogOpenException newer) {
            problem = newer.getMessage();
        } catch (IOException unusable) {
            NodeReport.Disk space = measureSpace(directory, type(directory), reserveBytes);
            if (space.problem() == null && space.freeBytes() < reserveBytes) {
                return space; // the disk is only full
            }
            problem = name + " cannot be written: " + unusable;
        }
        return new NodeReport.Disk(name, "", 0, 0, reserveBytes, 0, 0, problem);
    }

    /** Measures only the space, which costs no write. The latencies in the result are 0. */
    static NodeReport.Disk measureSpace(Path directory, String type, long reserveBytes) {
        String name = directory.toAbsolutePath().normalize().toString();
        File file = directory.toFile(); // a FileStore would parse the table of mounts each time
        long totalBytes = file.getTotalSpace();
        String problem = totalBytes == 0
                ? "disk: " + name + " cannot be checked, because it is missing or its file system has failed"
                : Files.isWritable(directory) ? null : "disk: " + name + " cannot be written";
        return new NodeReport.Disk(name, type, file.getUsableSpace(), totalBytes, reserveBytes, 0, 0, problem);
    }

    /** Returns the type of a directory's file system; empty if it is not known. */
    static String type(Path directory) {
        try {
            return Files.getFileStore(directory).type();
        } catch (IOException unknown) {
            return "";
        }
    }

    /** Overwrites allocated space, as the log does, and returns the sorted latencies. */
    private static long[] fsyncMicros(Path directory, NanoClock clock) throws IOException {
        Path file = Files.createTempFile(directory, "fsync-probe", ".tmp");
        try (FileChannel channel =
                FileChannel.open(file, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE)) {
            ByteBuffer page = ByteBuffer.allocate(PAGE_BYTES);
            int unused = channel.write(page, 0);
            channel.force(true);
            long[] micros = new long[FSYNCS_MAX];
            long firstNs = clock.nanoTime();
            int count = 0;
            do {
                long startNs = clock.nanoTime();
                unused = channel.write(page.clear().putInt(0, count + 1), 0);
                channel.force(false);
                micros[count++] = TimeUnit.NANOSECONDS.toMicros(clock.nanoTime() - startNs);
            } while (count < FSYNCS_MAX && clock.nanoTime() - firstNs < DURATION_NS_MAX);
            return Arrays.stream(micros, 0, count).sorted().toArray();
        }
    }
}
