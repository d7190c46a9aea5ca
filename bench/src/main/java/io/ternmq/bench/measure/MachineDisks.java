package io.ternmq.bench.measure;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The disk traffic of the whole machine. Linux only. */
public final class MachineDisks {
    private static final String WRITTEN_KIB = "pgpgout ";

    private MachineDisks() {}

    /** Waits until the page cache is clean. Otherwise a server's fsyncs could queue behind the writes of the one before it. */
    public static void sync() throws IOException, InterruptedException {
        if (new ProcessBuilder("sync").start().waitFor() != 0) {
            throw new IOException("sync failed");
        }
    }

    /** Returns the bytes written to all disks so far. Data that is only in the page cache does not count. */
    public static long writtenBytes() {
        try {
            return Files.readAllLines(Path.of("/proc/vmstat")).stream()
                    .filter(line -> line.startsWith(WRITTEN_KIB))
                    .mapToLong(line -> 1_024 * Long.parseLong(line.substring(WRITTEN_KIB.length())))
                    .sum();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
