package io.ternmq.checker.fault;

import io.ternmq.checker.testbed.Machine;
import io.ternmq.checker.testbed.NodeFiles;
import io.ternmq.checker.testbed.Procedures;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/** Overwrites files of a stopped server, and then crashes the server while it repairs them. */
final class Corruption {
    private static final int PAGE_BYTES = 4_096;
    private static final int NEWEST_BYTES = 32 * 1_024;
    private static final int REPAIR_STEPS = 20;
    private static final int COPY_STEPS = 10;
    private static final Duration COPY_TIMEOUT = Duration.ofSeconds(15);

    private interface Damage {
        void apply(NodeFiles files) throws IOException;
    }

    private Corruption() {}

    /** Indexes and the newest checkpoint can be rebuilt from the log, even without a replica. */
    static void ofDerivedFiles(Injection fault) {
        corrupt(fault, files -> {
            List<Path> checkpoints = files.checkpoints();
            if (checkpoints.size() > 1 && fault.random.nextBoolean()) {
                overwrite(fault, checkpoints.get(checkpoints.size() - 1), 100, 64);
            } else if (!files.indexes().isEmpty()) {
                overwrite(fault, fault.oneOf(files.indexes()), 0, PAGE_BYTES);
            }
        });
    }

    /**
     * Hits the first page of the log, which needs a new copy of all of it; some bytes, which are repaired; or one of the
     * newest bytes, which recovery replays and consumers have yet to read.
     */
    static void ofCommitLog(Injection fault) {
        corrupt(fault, files -> {
            if (fault.random.nextBoolean()) {
                destroyLog(fault, files);
            } else if (fault.random.nextBoolean()) {
                Path newest = files.segments().get(files.segments().size() - 1);
                overwrite(fault, newest, Math.max(0, usedBytes(newest) - 1 - fault.random.nextInt(NEWEST_BYTES)), 1);
            } else {
                Path segment = fault.oneOf(files.segments());
                overwrite(
                        fault, segment, fault.random.nextInt(1 + usedBytes(segment)), 1 + fault.random.nextInt(1_000));
            }
        });
    }

    /** Crashes a node between moving its corrupt log aside and completing the new copy. */
    static void interruptRepair(Injection fault) {
        Machine machine = damage(fault, files -> destroyLog(fault, files));
        machine.setCrashPointAfterMove(1 + fault.random.nextInt(COPY_STEPS), fault.random.nextBoolean());
        machine.release();
        machine.awaitCrashPoint(COPY_TIMEOUT);
    }

    private static void destroyLog(Injection fault, NodeFiles files) throws IOException {
        for (Path checkpoint : files.checkpoints()) {
            Files.delete(checkpoint);
        }
        overwrite(fault, files.segments().get(0), 0, PAGE_BYTES);
    }

    /** Spares the last entry, which looks like an interrupted write if it is corrupt. */
    static void ofRaftLog(Injection fault) {
        corrupt(fault, files -> {
            for (Path segment : files.raftSegments()) {
                if (usedBytes(segment) > 16 * PAGE_BYTES) {
                    overwrite(fault, segment, 100 + fault.random.nextInt(PAGE_BYTES), 8);
                    return;
                }
            }
        });
    }

    private static void corrupt(Injection fault, Damage damage) {
        Procedures.startThroughCrashPoints(damage(fault, damage), REPAIR_STEPS, fault.shardCount(), fault.random);
    }

    /** Returns the damaged machine, which is held down. */
    private static Machine damage(Injection fault, Damage damage) {
        Machine machine = fault.server();
        machine.kill();
        damage(fault, machine, damage);
        return machine;
    }

    /** The machine must be held down. It will need a new copy of one shard's log. */
    static void ofWholeLog(Injection fault, Machine machine) {
        damage(fault, machine, files -> destroyLog(fault, files));
    }

    private static void damage(Injection fault, Machine machine, Damage damage) {
        // The lock keeps a power loss from unmounting the disk meanwhile.
        synchronized (machine) {
            List<NodeFiles> shards = IntStream.range(0, fault.shardCount())
                    .mapToObj(shard -> new NodeFiles(machine, shard))
                    .filter(files -> !files.segments().isEmpty())
                    .toList();
            try {
                if (!shards.isEmpty()) {
                    damage.apply(fault.oneOf(shards));
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            machine.sync();
        }
    }

    /** Segments are preallocated with zeros. */
    private static int usedBytes(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        int used = bytes.length;
        while (used > 0 && bytes[used - 1] == 0) {
            used--;
        }
        return used;
    }

    private static void overwrite(Injection fault, Path file, long position, int length) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            var bytes = new byte[(int) Math.max(0, Math.min(length, channel.size() - position))];
            if (length < PAGE_BYTES) {
                fault.random.nextBytes(bytes);
            }
            int written = channel.write(ByteBuffer.wrap(bytes), position);
            var _ = fault.note(
                    file.subpath(file.getNameCount() - 4, file.getNameCount()) + "@" + position + "+" + written);
        }
    }
}
