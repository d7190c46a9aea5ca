package io.ternmq.server.problem;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.stream.Stream;

/** A file system of 200 MiB in the place of a folder, which can be filled, and made to reject writes. */
final class SmallDisk implements AutoCloseable {
    /** The settings of a server that fits. Its disk is low below 32 MiB, and full below 16. */
    static final String[] SETTINGS = {"log.segment-size=1MiB", "log.reserve-size=16MiB"};

    private static final long MIB = 1024 * 1024;

    private final Path folder;
    private final Path filler;

    SmallDisk(Path folder) throws IOException {
        assumeTrue("root".equals(System.getProperty("user.name")), "not running as root");
        this.folder = Files.createDirectories(folder);
        this.filler = folder.resolve("filler");
        Path image = folder.resolveSibling(folder.getFileName() + ".image");
        run("truncate", "--size", "200M", image);
        run("mkfs.ext4", "-q", "-m", "0", image);
        run("mount", "-o", "loop", image, folder);
    }

    Path data() {
        return folder.resolve("data");
    }

    void leaveFree(int mib) throws IOException {
        long usedBytes = Files.exists(filler) ? Files.size(filler) : 0;
        run("fallocate", "--length", usedBytes + folder.toFile().getUsableSpace() - mib * MIB, filler);
    }

    void fill() throws IOException {
        leaveFree(1);
        try (OutputStream out = Files.newOutputStream(filler, StandardOpenOption.APPEND)) {
            while (true) {
                out.write(new byte[1024]);
            }
        } catch (IOException full) {
            assertThat(full).hasMessageContaining("No space left");
        }
    }

    void makeRoom() throws IOException {
        Files.delete(filler);
    }

    /** Even root cannot write to an immutable file, also if it is open already. */
    void setImmutable(boolean isImmutable) throws IOException {
        run("chattr", "-R", isImmutable ? "+i" : "-i", data());
    }

    static void run(Object... command) throws IOException {
        Process process = new ProcessBuilder(
                        Stream.of(command).map(String::valueOf).toList())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.onExit().join().exitValue())
                .as("%s: %s", command[0], output)
                .isZero();
    }

    @Override
    public void close() throws IOException {
        run("umount", "--lazy", folder);
    }
}
