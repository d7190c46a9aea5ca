package io.ternmq.bench.measure;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/**
 * A server's use of the disk so far, in bytes. {@code bench/README.md} explains how the counters differ.
 *
 * @param written by the whole machine
 * @param dirtied in the page cache, by the server
 * @param allocated in the data directory
 */
public record DiskCounters(long written, long dirtied, long allocated) {
    private static final long QUIET_MS = 150;
    private static final long QUIET_BYTES_MAX = 256 * 1024;
    private static final int WAITS_MAX = 400;

    /** Flushes the page cache, including mapped files, and reads the counters. */
    public static DiskCounters read(ProcessGroup server, Path data) throws IOException, InterruptedException {
        MachineDisks.sync();
        return new DiskCounters(MachineDisks.writtenBytes(), server.writtenBytes(), allocatedBytes(data));
    }

    /** Waits for the end of background writes, such as checkpoints and index merges. */
    public static void awaitQuiet(ProcessGroup server) throws InterruptedException {
        for (int i = 0; i < WAITS_MAX; i++) {
            long before = server.writtenBytes();
            TimeUnit.MILLISECONDS.sleep(QUIET_MS);
            if (server.writtenBytes() - before < QUIET_BYTES_MAX) {
                return;
            }
        }
        throw new IllegalStateException("the server still writes " + WAITS_MAX * QUIET_MS + " ms after the load");
    }

    /** File sizes would mislead, because Kafka's indexes are sparse files. */
    private static long allocatedBytes(Path directory) throws IOException {
        // The exit status is ignored: du also fails if a file is deleted meanwhile, but still prints the total.
        Process du = new ProcessBuilder("du", "-sk", directory.toString())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String total = new String(du.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (total.isEmpty()) {
            throw new IOException("du could not measure " + directory);
        }
        return 1_024 * Long.parseLong(total.substring(0, total.indexOf('\t')));
    }
}
