package io.ternmq.bench.measure;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** An ext4 file system on a loop device, whose counters include no other process. Needs root. */
public final class LoopDisk implements AutoCloseable {
    private static final int SECTOR_BYTES = 512;
    private static final int SECTORS_READ = 2;
    private static final int SECTORS_WRITTEN = 6;

    private final Path mount;
    private final Path statistics;
    private final long capacityBytes;

    /** Creates the file system in a file beside the mount point, and mounts it. */
    public LoopDisk(Path mount, int sizeMib) throws IOException {
        this.mount = Files.createDirectories(mount);
        String device = shell("""
                rm -f "$0.image"
                mkfs.ext4 -q -m 0 -b 4096 -N 8192 -J size=8 -E lazy_itable_init=0 "$0.image" %dM >/dev/null
                mount -o loop "$0.image" "$0"
                rm "$0.image"
                basename "$(findmnt -no SOURCE "$0")"
                """.formatted(sizeMib));
        statistics = Path.of("/sys/block", device, "stat");
        capacityBytes = Files.getFileStore(mount).getUsableSpace();
    }

    public Path dataDirectory() {
        return mount.resolve("data");
    }

    /** Returns the free space of the empty file system. */
    public long capacityBytes() {
        return capacityBytes;
    }

    public long readBytes() throws IOException {
        return counter(SECTORS_READ);
    }

    /** Includes the file system's journal, and flushes the page cache first. */
    public long writtenBytes() throws IOException {
        var _ = shell("sync -f \"$0\"");
        return counter(SECTORS_WRITTEN);
    }

    /** Drops this disk's files from the page cache, except for mapped pages. */
    public void dropCache() throws IOException {
        var _ = shell("""
                sync -f "$0"
                find "$0" -ignore_readdir_race -type f -exec dd if={} iflag=nocache count=0 status=none ';'
                """);
    }

    private long counter(int column) throws IOException {
        return SECTOR_BYTES
                * Long.parseLong(Files.readString(statistics).strip().split(" +", -1)[column]);
    }

    private String shell(String script) throws IOException {
        Process process = new ProcessBuilder("sh", "-ec", script, mount.toString())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
        if (process.onExit().join().exitValue() != 0) {
            throw new IOException(mount + ": " + output + " (a loop device needs root and e2fsprogs)");
        }
        return output;
    }

    @Override
    public void close() throws IOException {
        var _ = shell("umount \"$0\"");
    }
}
