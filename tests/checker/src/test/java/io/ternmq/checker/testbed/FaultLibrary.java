package io.ternmq.checker.testbed;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;

/** Controls {@code faults.c} in the processes of one machine. Thread-safe. */
public final class FaultLibrary {
    /** The fields of {@code struct faults}, in order. */
    public enum Setting {
        STALLS_RAFT_LOG,
        STALLS_DISK,
        FSYNC_DELAY_MS,
        CLOCK_OFFSET_SECONDS,
        STEPS_TO_CRASH,
        CRASHES,
        AWAITS_MOVE,
        STOPS_AT_DECISION,
        DECISIONS
    }

    private final Map<String, String> environment;
    private final ByteBuffer shared;

    FaultLibrary(Path library, Path disk, String address) {
        Path file = disk.resolveSibling(disk.getFileName() + ".faults");
        environment = Map.of(
                "LD_PRELOAD",
                library.toString(),
                "FAULT_FILE",
                file.toString(),
                "FAULT_DISK",
                disk + "/",
                "FAULT_ADDRESS",
                address);
        try (var channel = FileChannel.open(
                file, StandardOpenOption.CREATE_NEW, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            shared = channel.map(FileChannel.MapMode.READ_WRITE, 0, (long) Setting.values().length * Long.BYTES)
                    .order(ByteOrder.nativeOrder());
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-rw-rw-"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static Path compile(Path directory) throws IOException {
        Path source = directory.resolve("faults.c");
        try (InputStream in = FaultLibrary.class.getResourceAsStream("faults.c")) {
            Files.copy(in, source);
        }
        Path library = directory.resolve("faults.so");
        Shell.run("gcc", "-shared", "-fPIC", "-O1", "-o", library, source, "-ldl");
        return library;
    }

    Map<String, String> environment() {
        return environment;
    }

    public synchronized long get(Setting setting) {
        return shared.getLong(index(setting));
    }

    public synchronized void set(Setting setting, long value) {
        shared.putLong(index(setting), value);
    }

    /** Faults that overlap add their values, and subtract them again. */
    public synchronized void add(Setting setting, long delta) {
        set(setting, get(setting) + delta);
    }

    @SuppressWarnings("EnumOrdinal") // the order is the layout
    private static int index(Setting setting) {
        return setting.ordinal() * Long.BYTES;
    }
}
