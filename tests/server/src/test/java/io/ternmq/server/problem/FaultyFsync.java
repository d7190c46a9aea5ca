package io.ternmq.server.problem;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Makes the fsyncs of a process slow, or lets them hang. Freezing its file system would not do, because a JVM stops as a
 * whole when one of its threads waits for a page of a mapped file.
 */
final class FaultyFsync {
    private static final String SOURCE = """
            #include <sys/syscall.h>
            #include <unistd.h>
            int fdatasync(int fd) {
                if (access(FOLDER "/slow", F_OK) == 0) usleep(50000);
                while (access(FOLDER "/hung", F_OK) == 0) usleep(50000);
                return syscall(SYS_fdatasync, fd);
            }
            """;

    private final Path folder;

    FaultyFsync(Path folder) throws IOException {
        this.folder = Files.createDirectories(folder);
        Path source = Files.writeString(folder.resolve("fsync.c"), SOURCE);
        SmallDisk.run(
                "gcc", "-shared", "-fPIC", "-DFOLDER=\"" + folder + '"', "-o", folder.resolve("fsync.so"), source);
    }

    List<String> around(List<String> command) {
        return Stream.concat(Stream.of("env", "LD_PRELOAD=" + folder.resolve("fsync.so")), command.stream())
                .toList();
    }

    void slowDown() throws IOException {
        Files.createFile(folder.resolve("slow"));
    }

    void hang() throws IOException {
        Files.createFile(folder.resolve("hung"));
    }

    void repair() throws IOException {
        Files.deleteIfExists(folder.resolve("slow"));
        Files.deleteIfExists(folder.resolve("hung"));
    }
}
