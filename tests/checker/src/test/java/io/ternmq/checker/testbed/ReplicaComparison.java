package io.ternmq.checker.testbed;

import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Recorder;
import io.ternmq.checker.history.Time;
import io.ternmq.checker.history.Type;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.zip.CRC32C;

/** Compares the commit logs of running replicas, entry by entry, as {@code docs/internals/storage-format.md} lays them out. */
final class ReplicaComparison {
    private static final int MAGIC = 0x5445524E;
    private static final int HEADER_BYTES = 68;
    private static final int LENGTH_OFFSET = 8;
    /** For a lagging replica to catch up, and a corrupt one to be repaired. */
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final int shard;
    private final Supplier<List<Machine>> replicas;
    private final Map<Machine, Long> checksums = new LinkedHashMap<>();
    private long from;
    /** The last entry that any replica had at the previous attempt. */
    private long to = -1;

    private ReplicaComparison(int shard, Supplier<List<Machine>> replicas) {
        this.shard = shard;
        this.replicas = replicas;
    }

    static void record(Recorder recorder, int shard, Supplier<List<Machine>> replicas) {
        var comparison = new ReplicaComparison(shard, replicas);
        boolean _ = Time.await(PATIENCE, Duration.ofMillis(300), comparison::agree);
        String range = "shard " + shard + ", positions " + comparison.from + ".." + comparison.to;
        comparison.checksums.forEach((machine, checksum) -> recorder.record(
                Operation.of(machine.name(), Type.REPLICA).key(range).value(checksum)));
    }

    private boolean agree() {
        Map<Machine, NavigableMap<Long, Long>> logs = new LinkedHashMap<>();
        List<Machine> machines = replicas.get();
        machines.forEach(machine -> logs.put(machine, entries(new NodeFiles(machine, shard))));
        for (Machine machine : machines) { // each replica deletes a freed segment in its own time
            NodeFiles.gaps(new NodeFiles(machine, shard).segments())
                    .forEach((begin, end) ->
                            logs.values().forEach(log -> log.subMap(begin, end).clear()));
        }
        if (to < 0) {
            to = logs.values().stream()
                    .mapToLong(log -> log.isEmpty() ? -1 : log.lastKey())
                    .max()
                    .orElse(-1);
        }
        from = logs.values().stream()
                .mapToLong(log -> log.isEmpty() ? 0 : Math.min(log.firstKey(), to))
                .max()
                .orElse(0);
        checksums.clear();
        logs.forEach((machine, log) -> checksums.put(machine, (long)
                List.copyOf(log.subMap(Math.min(from, to), true, to, true).values())
                        .hashCode()));
        return to >= 0 && checksums.values().stream().distinct().count() == 1;
    }

    /** Returns the checksum of each entry's bytes, by its position. */
    private static NavigableMap<Long, Long> entries(NodeFiles files) {
        NavigableMap<Long, Long> entries = new TreeMap<>();
        List<Path> segments = files.segments();
        for (Path segment : segments) {
            long base = NodeFiles.position(segment);
            ByteBuffer bytes = ByteBuffer.wrap(read(segment));
            int start = 0;
            while (start + HEADER_BYTES <= bytes.limit() && bytes.getInt(start) == MAGIC) {
                int length = bytes.getInt(start + LENGTH_OFFSET);
                if (length < HEADER_BYTES || length > bytes.limit() - start) {
                    break;
                }
                var checksum = new CRC32C();
                checksum.update(bytes.array(), start, length);
                entries.put(base + start, checksum.getValue());
                start += length;
            }
            if (segment.equals(segments.get(0))) {
                entries.putIfAbsent(base, 0L); // an unreadable first entry must not shorten the range
            }
        }
        return entries;
    }

    private static byte[] read(Path segment) {
        try {
            return Files.readAllBytes(segment);
        } catch (IOException deletedByRetention) {
            return new byte[0];
        }
    }
}
