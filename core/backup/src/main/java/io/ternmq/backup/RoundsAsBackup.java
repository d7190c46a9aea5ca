package io.ternmq.backup;

import io.ternmq.backup.BackupManifest.ShardImage;
import io.ternmq.backup.BackupManifest.StoredBase;
import io.ternmq.backup.BackupManifest.Tail;
import io.ternmq.log.entry.EntryLayout;
import io.ternmq.log.index.PositionRanges;
import io.ternmq.log.recovery.LogAssembler;
import io.ternmq.shard.ClockHistory;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A store for reading, in which a history's newest backup and the rounds after it appear as one further backup. Its
 * pieces are ranges of rounds. Not thread-safe.
 */
final class RoundsAsBackup implements BackupStore {
    private final BackupStore store;
    private final Map<String, byte[]> manifests = new HashMap<>();
    private final Map<String, Slice> slices = new HashMap<>();
    private final Map<String, Gap> gaps = new HashMap<>();

    record Gap(long number, String reason) {}

    private record Slice(StoredRounds rounds, long number, int shard, int offset, int bytes) {}

    private RoundsAsBackup(BackupStore store) {
        this.store = store;
    }

    /** @param history its name; null for all */
    static RoundsAsBackup of(BackupStore store, @Nullable String history) throws IOException {
        var view = new RoundsAsBackup(store);
        if (!store.namesAfter(StoredRounds.PREFIX, "", 1).isEmpty()) {
            for (BackupManifest backup : BackupManifest.newestByHistory(store).values()) {
                if (history == null || history.equals(backup.history().name())) {
                    view.extend(backup);
                }
            }
        }
        return view;
    }

    /** Returns why some of a history's later rounds cannot be restored, or null. */
    @Nullable
    Gap gap(String history) {
        return gaps.get(history);
    }

    private void extend(BackupManifest backup) throws IOException {
        var rounds = new StoredRounds(store, backup.history().name());
        List<List<BackupPiece>> logs = new ArrayList<>();
        backup.shards().forEach(shard -> logs.add(new ArrayList<>(shard.log())));
        List<Round.Cursor> ends = backup.cuts();
        List<ShardImage> images = new ArrayList<>(backup.shards());
        String keyFingerprint = backup.keyFingerprint();
        List<ShardImage> complete = null;
        StoredRounds.Numbered first = rounds.lastContinuing(ends);
        long number = first == null ? 0 : first.number();
        for (StoredRounds.Numbered next; (next = next(rounds, number, ends)) != null; ) {
            Round round = next.round();
            for (int shard = 0; shard < round.parts().size(); shard++) {
                Round.Part part = round.parts().get(shard);
                if (shard == images.size()) {
                    logs.add(new ArrayList<>());
                    images.add(emptyImage(part));
                }
                addPieces(rounds, next.number(), shard, part, logs.get(shard));
                images.set(shard, advanced(images.get(shard), shard, part, logs.get(shard)));
            }
            ends = round.endsAfter(ends);
            number = next.number() + 1;
            if (round.isComplete() && isAfter(round, backup)) {
                complete = List.copyOf(images);
                keyFingerprint = round.keyFingerprint();
            }
        }
        if (complete != null) {
            String id = BackupManifest.newId(
                    BackupManifest.timeMs(complete), BackupManifest.ids(this).get(0));
            new BackupManifest(id, backup.series(), backup.restoreId(), keyFingerprint, 0, complete).write(this);
        }
    }

    private StoredRounds.@Nullable Numbered next(StoredRounds rounds, long number, List<Round.Cursor> ends)
            throws IOException {
        try {
            return rounds.next(number, ends);
        } catch (GapException found) {
            gaps.put(rounds.history(), new Gap(number, String.valueOf(found.getMessage())));
            return null;
        }
    }

    private static boolean isAfter(Round round, BackupManifest backup) {
        List<Round.Cursor> cuts = backup.cuts();
        return round.parts().size() >= cuts.size()
                && IntStream.range(0, cuts.size())
                        .allMatch(shard -> round.parts().get(shard).cut()
                                >= cuts.get(shard).position());
    }

    private static ShardImage emptyImage(Round.Part part) {
        long createdMs = part.entries().length < EntryLayout.HEADER_BYTES
                ? part.timeMs()
                : ByteBuffer.wrap(part.entries()).getLong(EntryLayout.TIME);
        var base = new StoredBase(0, PositionRanges.EMPTY, createdMs, List.of());
        return new ShardImage(part.logId(), createdMs, Tail.NONE, List.of(base), List.of(), ClockHistory.STEADY, 0);
    }

    /** The image's list of pieces is a view of the log so far, because a copy for each round would take square time. */
    private static ShardImage advanced(ShardImage image, int shard, Round.Part part, List<BackupPiece> log) {
        int count = log.size();
        List<BackupPiece> pieces = new AbstractList<>() {
            @Override
            public BackupPiece get(int index) {
                return log.get(index);
            }

            @Override
            public int size() {
                return count;
            }
        };
        boolean isOlder = part.timeMs() < image.timeMs() || part.clock().equals(Round.SAME_CLOCK);
        return new ShardImage(
                image.logId(),
                Math.max(image.timeMs(), part.timeMs()),
                Tail.NONE,
                image.bases(),
                pieces,
                isOlder ? image.clock() : ClockHistory.parse(part.clock()),
                shard == 0 ? ShardImage.NO_EXTENSION : part.cut());
    }

    /** A piece ends where a segment begins, and at the cut. */
    private void addPieces(StoredRounds rounds, long number, int shard, Round.Part part, List<BackupPiece> log) {
        long from = Math.max(
                part.begin(), log.isEmpty() ? 0 : log.get(log.size() - 1).end());
        NavigableMap<Long, Boolean> begins = new TreeMap<>();
        int _ = LogAssembler.takeWhile(part.logId(), part.begin(), part.entries(), entry -> {
            if (entry.position() >= from
                    && (begins.isEmpty() || entry.beginsSegment() || entry.position() == part.cut())) {
                begins.put(entry.position(), entry.beginsSegment());
            }
            return true;
        });
        begins.forEach((position, beginsSegment) -> {
            int offset = (int) (position - part.begin());
            int bytes = (int) (Objects.requireNonNullElse(begins.higherKey(position), part.end()) - position);
            var crc = new CRC32C();
            crc.update(part.entries(), offset, bytes);
            var piece = new BackupPiece(
                    BackupPiece.ofLog(shard, part.logId()),
                    position,
                    bytes,
                    (int) crc.getValue(),
                    beginsSegment,
                    false);
            log.add(piece);
            slices.put(piece.name(), new Slice(rounds, number, shard, offset, bytes));
        });
    }

    @Override
    public String location() {
        return store.location();
    }

    @Override
    public boolean isEncrypted() {
        return store.isEncrypted();
    }

    @Override
    public Map<String, Long> list(String prefix) throws IOException {
        Map<String, Long> sizes = new HashMap<>(store.list(prefix));
        manifests.forEach((name, bytes) -> sizes.put(name, (long) bytes.length));
        slices.forEach((name, slice) -> sizes.put(name, (long) slice.bytes));
        sizes.keySet().removeIf(name -> !name.startsWith(prefix));
        return sizes;
    }

    @Override
    public List<String> namesAfter(String prefix, String after, int countMax) throws IOException {
        return list(prefix).keySet().stream()
                .filter(name -> name.compareTo(after) > 0)
                .sorted()
                .limit(countMax)
                .toList();
    }

    @Override
    public boolean exists(String name) throws IOException {
        return slices.containsKey(name) || manifests.containsKey(name) || store.exists(name);
    }

    @Override
    public byte[] get(String name, int bytesMax) throws IOException {
        Slice slice = slices.get(name);
        if (slice == null) {
            byte[] manifest = manifests.get(name);
            return manifest == null ? store.get(name, bytesMax) : manifest;
        }
        Round round = slice.rounds.read(slice.number);
        if (round == null) {
            throw new IOException(slice.rounds.name(slice.number) + " was pruned during the restore; repeat it");
        }
        return Arrays.copyOfRange(round.parts().get(slice.shard).entries(), slice.offset, slice.offset + slice.bytes);
    }

    /** Keeps the manifest of a further backup in memory. */
    @Override
    public void put(String name, byte[] bytes, int length) {
        manifests.put(name, Arrays.copyOf(bytes, length));
    }

    @Override
    public Closeable lock() throws IOException {
        throw readOnly();
    }

    @Override
    public boolean create(String name, byte[] bytes) throws IOException {
        throw readOnly();
    }

    @Override
    public void delete(Collection<String> names) throws IOException {
        throw readOnly();
    }

    private IOException readOnly() {
        return new IOException(location() + " is open for a restore, which changes nothing");
    }
}
