package io.ternmq.compatibility;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** A small disk in the place of a folder. It can be filled up and stopped. Needs Linux, root and {@code mkfs.ext4}. */
final class NodeDisk implements AutoCloseable {
    private static final int CHUNK_BYTES = 1024 * 1024;
    private static final int LAST_BYTES = 4 * 1024;

    /** Writing a whole filler would stall the other nodes' disks, which lie on the same device. */
    private static final int WRITTEN_BYTES_MAX = 64 * CHUNK_BYTES;

    private final Path folder;
    private final Path image;
    private final Path filler;
    private boolean hangs;

    private NodeDisk(Path folder, Path image) {
        this.folder = folder;
        this.image = image;
        this.filler = folder.resolve("filler");
    }

    static NodeDisk mount(Path folder, int mib) throws IOException {
        Files.createDirectories(folder);
        var disk = new NodeDisk(folder, folder.resolveSibling("disk"));
        run("truncate", "--size", mib + "M", disk.image.toString());
        run("mkfs.ext4", "-q", "-m", "0", disk.image.toString());
        disk.mount();
        return disk;
    }

    private void mount() throws IOException {
        run("mount", "-o", "loop", image.toString(), folder.toString());
    }

    /** Somebody else takes all of the room. */
    void fill() throws IOException {
        long bulkBytes = folder.toFile().getUsableSpace() - WRITTEN_BYTES_MAX;
        if (bulkBytes > 0 && !Files.exists(filler)) {
            run("fallocate", "--length", Long.toString(bulkBytes), filler.toString());
        }
        try (OutputStream out = Files.newOutputStream(filler, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            write(out, CHUNK_BYTES);
            write(out, LAST_BYTES);
        }
    }

    private static void write(OutputStream out, int bytes) {
        var chunk = new byte[bytes];
        try {
            while (true) {
                out.write(chunk);
            }
        } catch (IOException full) {
            // as it shall be
        }
    }

    void makeRoom() throws IOException {
        Files.delete(filler);
    }

    /** Nothing is written until {@link #goOn}; who tries waits. */
    void hang() throws IOException {
        run("fsfreeze", "--freeze", folder.toString());
        hangs = true;
    }

    private void thaw() throws IOException {
        run("fsfreeze", "--unfreeze", folder.toString());
        hangs = false;
    }

    /** Ends what {@link #hang} began. */
    void goOn() throws IOException {
        if (hangs) {
            thaw();
        }
    }

    private static void run(String... command) throws IOException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.onExit().join().exitValue() != 0) {
            throw new IOException(String.join(" ", command) + ": " + said.strip());
        }
    }

    /** Nobody may use it any more. */
    @Override
    public void close() throws IOException {
        run("umount", folder.toString());
        Files.delete(image);
    }
}
