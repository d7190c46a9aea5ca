package io.ternmq.checker.testbed;

import io.ternmq.checker.history.Time;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** An ext4 file system of its own, which can fill up and lose what was not fsynced. Thread-safe. */
public final class Disk {

    private final Path directory;
    private final Path image;
    private int fillers;
    private long fullUntilMicros;

    Disk(Path directory, int sizeMib) {
        this.directory = directory;
        this.image = directory.resolveSibling(directory.getFileName() + ".image");
        Shell.run("mkdir", directory);
        Shell.run(
                "mkfs.ext4",
                "-q",
                "-m",
                "0",
                "-J",
                "size=8",
                "-E",
                "lazy_itable_init=0",
                "-N",
                "8192",
                image,
                sizeMib + "M");
        mount();
        Shell.run("chmod", "777", directory);
    }

    private void mount() {
        // Other runs take loop devices at the same time.
        if (!Time.await(Duration.ofSeconds(5), () -> Shell.succeeds("mount", "-o", "loop", image, directory))) {
            Shell.run("mount", "-o", "loop", image, directory);
        }
    }

    /** Takes all free space. Call it again to take what has been freed since. */
    public synchronized void fill() {
        fullUntilMicros = Long.MAX_VALUE;
        try {
            long bytes = Files.getFileStore(directory).getUsableSpace();
            if (bytes > 0) {
                Path fillerDirectory = Files.createDirectories(directory.resolve("filler"));
                var _ = Shell.succeeds("fallocate", "-l", bytes, fillerDirectory.resolve("" + ++fillers));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public synchronized void free() {
        Shell.run("rm", "-rf", directory.resolve("filler"));
        Shell.run("sync", "-f", directory);
        fullUntilMicros = Time.nowMicros();
    }

    /** A process may notice a failed write, and exit, some time later. */
    synchronized boolean wasFullRecently() {
        return fullUntilMicros > Time.nowMicros() - 10 * Time.SECOND_MICROS;
    }

    /** Discards all that was not fsynced. The callback must end all processes that use the disk. */
    synchronized void cutPower(Runnable killProcesses) {
        Shell.run("xfs_io", "-x", "-c", "shutdown", directory);
        killProcesses.run();
        if (!Time.await(Duration.ofSeconds(20), () -> Shell.succeeds("umount", directory))) {
            Shell.run("umount", directory);
        }
        mount();
    }
}
