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
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.NanoClock;

/** Measures the free space and the fsync latency of a data directory's disk. */
public final class DiskProbe {
    private static final int FSYNCS_MAX = 21;
    private static final long DURATION_NS_MAX = TimeUnit.SECONDS.toNanos(1);
    private static final int PAGE_BYTES = 4096;

    private DiskProbe() {}

    /**
     * Measures the disk, blocking for up to one second plus one fsync. Failures are reported in the result, not thrown.
     */
    public static NodeReport.Disk measure(Path directory, long reserveBytes, NanoClock clock) {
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
