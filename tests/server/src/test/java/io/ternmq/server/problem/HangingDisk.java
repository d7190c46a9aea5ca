package io.ternmq.server.problem;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Lets a process's calls for the files of one directory hang, and records those that an event loop makes. */
final class HangingDisk {
    private static final String SOURCE = """
            #define _GNU_SOURCE
            #include <dlfcn.h>
            #include <fcntl.h>
            #include <stdio.h>
            #include <string.h>
            #include <sys/prctl.h>
            #include <sys/syscall.h>
            #include <unistd.h>

            static int exists(const char *flag) { return syscall(SYS_faccessat, AT_FDCWD, flag, F_OK) == 0; }

            static void on_path(const char *flag, const char *call, const char *path) {
                if (strncmp(path, DATA, strlen(DATA)) != 0) return;
                char thread[17] = "";
                prctl(PR_GET_NAME, thread);
                if (strstr(thread, "tern-io") || strstr(thread, "tern-mqtt") || strstr(thread, "vert.x")
                        || strstr(thread, "tern-peer-io") || strstr(thread, "grpc-default-wo")
                        || strstr(thread, "grpc-nio-")) {
                    int out = syscall(SYS_openat, AT_FDCWD, CONTROL "/loops", O_WRONLY | O_APPEND);
                    dprintf(out, "%s: %s %s\\n", thread, call, path + strlen(DATA));
                    close(out);
                }
                while (exists(flag) || exists(CONTROL "/ALL")) usleep(10000);
            }

            static void on_file(const char *flag, const char *call, int fd) {
                char link[32], path[4096] = "";
                snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
                if (readlink(link, path, sizeof path - 1) > 0) on_path(flag, call, path);
            }

            #define WRAP(type, name, kind, on, target, parameters, arguments) \\
                type wrapped_##name parameters __asm__(#name); \\
                type wrapped_##name parameters { \\
                    on(CONTROL "/" kind, #name, target); \\
                    return ((type (*) parameters) dlsym(RTLD_NEXT, #name)) arguments; \\
                }

            WRAP(long, pread64, "READS", on_file, f, (int f, void *b, size_t n, off64_t at), (f, b, n, at))
            WRAP(long, pwrite64, "ALL", on_file, f, (int f, void *b, size_t n, off64_t at), (f, b, n, at))
            WRAP(int, fsync, "FSYNCS", on_file, f, (int f), (f))
            WRAP(int, fdatasync, "FSYNCS", on_file, f, (int f), (f))
            WRAP(int, open64, "ALL", on_path, p, (const char *p, int flags, int mode), (p, flags, mode))
            WRAP(int, access, "ALL", on_path, p, (const char *p, int mode), (p, mode))
            WRAP(int, stat64, "ALL", on_path, p, (const char *p, void *b), (p, b))
            WRAP(int, __xstat64, "ALL", on_path, p, (int version, const char *p, void *b), (version, p, b))
            WRAP(int, statvfs64, "ALL", on_path, p, (const char *p, void *b), (p, b))
            WRAP(void *, opendir, "ALL", on_path, p, (const char *p), (p))
            """;

    enum Calls {
        READS,
        FSYNCS,
        ALL
    }

    private final Path control;

    /** @param data a real path, without links */
    HangingDisk(Path control, Path data) throws IOException {
        this.control = Files.createDirectories(control);
        Files.createFile(control.resolve("loops"));
        SmallDisk.run(
                "gcc",
                "-shared",
                "-fPIC",
                "-DCONTROL=\"" + control + '"',
                "-DDATA=\"" + data + '"',
                "-o",
                control.resolve("disk.so"),
                Files.writeString(control.resolve("disk.c"), SOURCE));
    }

    List<String> around(List<String> command) {
        return Stream.concat(Stream.of("env", "LD_PRELOAD=" + control.resolve("disk.so")), command.stream())
                .toList();
    }

    void hang(Calls calls) throws IOException {
        Files.createFile(control.resolve(calls.name()));
    }

    void repair() throws IOException {
        for (Calls calls : Calls.values()) {
            Files.deleteIfExists(control.resolve(calls.name()));
        }
    }

    /** Returns the thread, function and file of each different call that an event loop has made. */
    List<String> callsOfEventLoops() throws IOException {
        return Files.readAllLines(control.resolve("loops")).stream().distinct().toList();
    }
}
