package io.ternmq.backup;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.BackupAdmin;
import io.ternmq.admin.BackupAdmin.Base;
import io.ternmq.admin.BackupAdmin.Entries;
import io.ternmq.admin.BackupAdmin.Extent;
import io.ternmq.admin.BackupAdmin.PinnedLog;
import io.ternmq.backup.BackupManifest.ShardImage;
import io.ternmq.backup.BackupManifest.StoredBase;
import io.ternmq.backup.BackupManifest.Tail;
import io.ternmq.log.DataFormat;
import io.ternmq.log.index.PositionRanges;
import io.ternmq.log.recovery.LogAssembler;
import io.ternmq.shard.ClockHistory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.agrona.collections.MutableReference;
import org.jspecify.annotations.Nullable;

/**
 * Copies one shard into a backup. The previous backup's pieces are reused only up to an entry that the log still has.
 * The log id is not enough, because a log that was restored, or truncated by a power failure, keeps its id.
 * After a leader change, or if the server has deleted a segment for its space, the log is pinned again and the copy
 * continues. Not thread-safe.
 */
final class ShardBackup {
    private static final int FAILURES_MAX = 30;

    /** A backup that is slower than the sends would otherwise follow the log for ever. */
    static final int FREED_SEGMENTS_MAX = 10;

    private static final long RETRY_MS = 1_000;

    private final BackupAdmin source;
    private final int number;
    private final BackupStore store;
    private final Map<String, Long> stored;
    private final BackupPacer pacer;
    private final @Nullable BackupManifest previous;

    /** The pieces that earlier attempts of this backup have copied, by log position. */
    private final NavigableMap<Long, BackupPiece> copied = new TreeMap<>();

    private Tail copiedTail = Tail.NONE;
    private byte[] buffer = new byte[0];
    private long copiedBytes;
    private boolean continuesPrevious;
    private String keyFingerprint = "";
    private boolean isSourceOutdated;
    private boolean coordinatesTransactions;

    private interface Pass {
        ShardImage copy(PinnedLog log, ClockHistory clock) throws IOException;
    }

    interface Listener {
        void onProgress(long doneBytes, long totalBytes);
    }

    /** @param stored the sizes of the store's pieces */
    ShardBackup(
            BackupAdmin source,
            int number,
            BackupStore store,
            Map<String, Long> stored,
            BackupPacer pacer,
            @Nullable BackupManifest previous) {
        this.source = source;
        this.number = number;
        this.store = store;
        this.stored = stored;
        this.pacer = pacer;
        this.previous = previous;
    }

    long copiedBytes() {
        return copiedBytes;
    }

    /** Returns whether the log still continues the history that the previous backup copied. */
    boolean continuesPrevious() {
        return continuesPrevious;
    }

    String keyFingerprint() {
        return keyFingerprint;
    }

    boolean coordinatesTransactions() {
        return coordinatesTransactions;
    }

    /** Lets the shard free the segments that the image holds. Call once the manifest is written. */
    void confirm(ShardImage image) {
        if (!isSourceOutdated && image.tail().position() >= 0) {
            source.copied(store.location(), image.tail().position());
        }
    }

    ShardImage copy(Listener listener) throws IOException {
        return withPin((log, clock) -> copy(log, clock, listener));
    }

    /** Adds what the log has gained since {@link #copy}, but no checkpoint, since a restore can need less of it. */
    ShardImage extend(ShardImage image, Listener listener) throws IOException {
        return withPin((log, clock) -> extend(image, log, listener));
    }

    private ShardImage extend(ShardImage image, PinnedLog log, Listener listener) throws IOException {
        NavigableMap<Long, BackupPiece> pieces = new TreeMap<>();
        image.log().forEach(piece -> pieces.put(piece.position(), piece));
        long from = pieces.isEmpty() ? 0 : pieces.lastEntry().getValue().end();
        Tail tail = laterTail(image);
        if (log.logId() != image.logId()
                || (tail.position() >= 0 && !has(log, tail))
                || gone(log).end() > from) {
            throw new IOException("shard " + number + " no longer has its log at position " + tail.position()
                    + ", which the backup needs for Kafka's transactions. Repeat the backup; if retention has deleted"
                    + " that part, raise the backup's rate, backup.grace or log.retention-size");
        }
        pieces.putAll(copied.tailMap(from));
        List<Extent> added =
                log.segments().stream().filter(segment -> segment.end() > from).toList();
        copyMissing(log, missing(added, pieces), null, pieces, listener);
        return image.extendedAt(from, laterTail(image), List.copyOf(pieces.values()));
    }

    private Tail laterTail(@Nullable ShardImage image) {
        return image != null && image.tail().position() > copiedTail.position() ? image.tail() : copiedTail;
    }

    private ShardImage withPin(Pass pass) throws IOException {
        int failures = 0;
        int freedCount = 0;
        while (true) {
            int countBefore = copied.size();
            PinnedLog log = null;
            try {
                long beforeMs = pacer.nowMs();
                log = source.pin();
                ClockHistory clock = ClockHistory.parse(log.clock());
                return pass.copy(log, clock.comparedWith(log.timeMs(), beforeMs, pacer.nowMs()));
            } catch (RuntimeException failure) { // a remote source also throws the client's exceptions
                failures = copied.size() > countBefore ? 1 : failures + 1;
                if (failures == FAILURES_MAX || isFinal(failure)) {
                    throw failure;
                }
                if (isSegmentFreed(failure) && ++freedCount == FREED_SEGMENTS_MAX) {
                    throw new IOException(
                            "shard " + number + " has deleted segments " + freedCount + " times before the backup could"
                                    + " read them, because its disk is short of space. Raise the backup's rate above"
                                    + " that of the sends, or enlarge the disk",
                            failure);
                }
            } finally {
                release(log);
            }
            pacer.pause(RETRY_MS);
        }
    }

    private static boolean isSegmentFreed(RuntimeException failure) {
        return failure instanceof AdminException rejection && rejection.code().equals(LogPins.SEGMENT_FREED);
    }

    private static boolean isFinal(RuntimeException failure) {
        return failure instanceof AdminException rejection
                && (rejection.kind() == AdminException.Kind.INVALID
                        || rejection.kind() == AdminException.Kind.FORBIDDEN);
    }

    private void release(@Nullable PinnedLog log) {
        try {
            if (log != null) {
                source.release(log.pin());
            }
        } catch (RuntimeException unreachable) {
            // the pin expires by itself
        }
    }

    private ShardImage copy(PinnedLog log, ClockHistory clock, Listener listener) throws IOException {
        if (log.dataFormat() > DataFormat.CURRENT) {
            throw new IOException("the server's data has feature level " + DataFormat.levelOf(log.dataFormat())
                    + " (expected: at most " + DataFormat.levelOf(DataFormat.CURRENT)
                    + "; use a tern as new as the server)");
        }
        keyFingerprint = log.keyFingerprint();
        isSourceOutdated = log.clock() == null;
        coordinatesTransactions = log.coordinatesTransactions();
        PositionRanges gone = gone(log);
        boolean isAdded = previous != null && number >= previous.shards().size();
        ShardImage before =
                previous == null || isAdded ? null : previous.shards().get(number);
        boolean isSameLog = before != null && before.logId() == log.logId();
        ShardImage shared = before != null && isSameLog && has(log, before.tail()) ? before : null;
        continuesPrevious = isAdded
                || shared != null
                || (before != null
                        && isSameLog
                        && (before.tail().position() < 0
                                || gone.contains(before.tail().position())));
        if (!has(log, copiedTail)) {
            Proven proven = proven(log, List.copyOf(copied.values()), copiedTail, gone);
            copied.values().retainAll(Set.copyOf(proven.pieces));
            copiedTail = proven.tail;
        }

        List<BackupPiece> earlier = shared != null
                ? shared.log()
                : before != null && isSameLog ? proven(log, before.log(), before.tail(), gone).pieces : List.of();
        NavigableMap<Long, BackupPiece> pieces = new TreeMap<>();
        Stream.concat(earlier.stream(), copied.values().stream())
                .filter(piece -> piece.isIn(stored))
                // Copy a corrupt range again if the log still has it, because it may have been repaired since.
                .filter(piece -> !piece.isCorrupt() || gone.covers(piece.position(), piece.end()))
                .filter(piece -> !overlaps(pieces, piece))
                .forEach(piece -> pieces.put(piece.position(), piece));

        NavigableMap<Long, StoredBase> bases = new TreeMap<>();
        if (shared != null) {
            inheritBases(shared, gone.without(LogRanges.of(pieces.values())))
                    .forEach(base -> bases.put(base.position(), base));
        }
        PositionRanges unneeded = bases.isEmpty()
                ? gone
                : gone.without(gone.without(bases.firstEntry().getValue().deleted()));
        pieces.values().removeIf(piece -> unneeded.covers(piece.position(), piece.end()));
        addBases(log, gone.without(LogRanges.of(pieces.values())), shared, bases);
        PositionRanges useless = deletedInAll(bases.values());
        pieces.values().removeIf(piece -> useless.covers(piece.position(), piece.end()));
        PositionRanges freed = LogRanges.ofExtents(log.freed());
        // The segments that are freed already come first, because the server deletes them if it needs their space.
        List<Extent> wanted = log.segments().stream()
                .filter(segment -> !useless.covers(segment.begin(), segment.end()))
                .sorted(Comparator.comparing(segment -> !freed.covers(segment.begin(), segment.end())))
                .toList();
        copyMissing(log, missing(wanted, pieces), shared, pieces, listener);
        return new ShardImage(
                log.logId(),
                log.timeMs(),
                laterTail(shared),
                List.copyOf(bases.values()),
                List.copyOf(pieces.values()),
                clock,
                ShardImage.NO_EXTENSION);
    }

    /** Returns the ranges that no restore from these bases reads. */
    private static PositionRanges deletedInAll(Collection<StoredBase> bases) {
        return bases.stream()
                .map(StoredBase::deleted)
                .reduce((some, others) -> some.without(some.without(others)))
                .orElseThrow();
    }

    private void copyMissing(
            PinnedLog log,
            List<Extent> missing,
            @Nullable ShardImage shared,
            Map<Long, BackupPiece> pieces,
            Listener listener)
            throws IOException {
        long totalBytes =
                missing.stream().mapToLong(range -> range.end() - range.begin()).sum();
        long bytesBefore = copiedBytes;
        listener.onProgress(0, totalBytes);
        // Copy a lost piece again with the same start and end, so that it gets the same file name. This also repairs
        // the older backups that refer to that file.
        NavigableSet<Long> ends = new TreeSet<>(List.of(Long.MAX_VALUE));
        if (shared != null) {
            shared.log().stream().filter(piece -> !piece.isCorrupt()).forEach(piece -> ends.add(piece.end()));
        }
        for (Extent range : missing) {
            for (long at = range.begin(); at < range.end(); ) {
                BackupPiece piece = copyPiece(log, at, Math.min(range.end(), Objects.requireNonNull(ends.higher(at))));
                pieces.put(at, piece);
                at = piece.end();
                listener.onProgress(copiedBytes - bytesBefore, totalBytes);
            }
        }
    }

    private boolean has(PinnedLog log, Tail tail) {
        return tail.position() >= 0 && source.checksum(log.pin(), tail.position()) == tail.checksum();
    }

    private static long start(PinnedLog log) {
        return log.segments().isEmpty() ? 0 : log.segments().get(0).begin();
    }

    /** Returns the deleted ranges whose files the server no longer has. */
    private static PositionRanges gone(PinnedLog log) {
        return LogRanges.ofExtents(log.freed()).with(0, start(log)).without(LogRanges.ofExtents(log.segments()));
    }

    /** Pieces that are known to belong to the log's history, and their last entry. */
    private record Proven(List<BackupPiece> pieces, Tail tail) {
        static final Proven NONE = new Proven(List.of(), Tail.NONE);
    }

    /**
     * For pieces whose last entry was freed, returns those up to the last one that the log still has, if that one shows
     * the same history. Otherwise each such backup would copy a whole archive again.
     */
    private Proven proven(PinnedLog log, List<BackupPiece> pieces, Tail lastTail, PositionRanges gone)
            throws IOException {
        for (int i = pieces.size() - 1; i >= 0 && gone.contains(lastTail.position()); i--) {
            BackupPiece piece = pieces.get(i);
            if (!gone.contains(piece.end() - 1) && !piece.isCorrupt() && piece.isIn(stored)) {
                Tail tail = tailOf(piece, log.logId());
                return has(log, tail) ? new Proven(pieces.subList(0, i + 1), tail) : Proven.NONE;
            }
        }
        return Proven.NONE;
    }

    private Tail tailOf(BackupPiece piece, long logId) throws IOException {
        var tail = new MutableReference<>(Tail.NONE);
        try {
            int _ = LogAssembler.takeWhile(logId, piece.position(), piece.read(store), entry -> {
                tail.set(new Tail(entry.position(), Integer.toUnsignedLong(entry.checksum())));
                return true;
            });
        } catch (CorruptFileException e) {
            return Tail.NONE;
        }
        return tail.get();
    }

    private static boolean overlaps(NavigableMap<Long, BackupPiece> pieces, BackupPiece piece) {
        Map.Entry<Long, BackupPiece> before = pieces.lowerEntry(piece.end());
        return before != null && before.getValue().end() > piece.position();
    }

    /**
     * Returns the checkpoints to inherit from the previous backup; none if one of their files is missing. They allow a
     * restore to any time between the two backups, even after retention has deleted that part of the log.
     *
     * @param lost the ranges that neither the server nor the store has
     */
    private List<StoredBase> inheritBases(ShardImage shared, PositionRanges lost) {
        // The previous backup covers the time until its earliest shard was pinned, which was this long before this one.
        long earlierMs = shared.clock().clockMs(shared.timeMs())
                - Objects.requireNonNull(previous).timeMs();
        long from = shared.baseFor(shared.timeMs() - earlierMs).position();
        List<StoredBase> bases =
                shared.bases().stream().filter(base -> base.position() >= from).toList();
        boolean areWhole = bases.stream()
                .allMatch(base ->
                        base.deleted().covers(lost) && base.pieces().stream().allMatch(piece -> piece.isIn(stored)));
        return areWhole ? bases : List.of();
    }

    /** @param absent the deleted ranges that the backup lacks */
    private void addBases(
            PinnedLog log, PositionRanges absent, @Nullable ShardImage shared, Map<Long, StoredBase> bases)
            throws IOException {
        Base newest = log.bases().get(log.bases().size() - 1);
        for (Base base : log.bases()) {
            // If retention has deleted part of the log that a checkpoint needs, only a replay from the start is
            // correct.
            PositionRanges deleted = LogRanges.ofExtents(base.freed()).with(0, base.startPosition());
            boolean isWhole = deleted.covers(absent);
            if (!bases.containsKey(base.position()) && (isWhole || base.equals(newest))) {
                bases.put(
                        base.position(),
                        new StoredBase(
                                base.position(),
                                deleted.with(absent),
                                isWhole ? Math.min(base.timeMs(), log.timeMs()) : log.timeMs(),
                                checkpoint(log, base, shared)));
            }
        }
    }

    private List<BackupPiece> checkpoint(PinnedLog log, Base base, @Nullable ShardImage shared) throws IOException {
        for (StoredBase known : shared == null ? List.<StoredBase>of() : shared.bases()) {
            if (known.position() == base.position() && known.pieces().stream().allMatch(piece -> piece.isIn(stored))) {
                return known.pieces();
            }
        }
        String owner = BackupPiece.ofCheckpoint(number, log.logId(), base.position());
        List<BackupPiece> pieces = new ArrayList<>();
        for (long at = 0; at < base.bytes(); ) {
            int length = 0;
            while (length < BackupPiece.BYTES && at + length < base.bytes()) {
                length = append(length, source.readCheckpoint(log.pin(), base.position(), at + length));
            }
            pieces.add(put(owner, at, length, false, false));
            at += length;
        }
        return pieces;
    }

    /** Returns the ranges of the segments that no piece covers. */
    private static List<Extent> missing(List<Extent> segments, NavigableMap<Long, BackupPiece> pieces) {
        List<Extent> missing = new ArrayList<>();
        for (Extent segment : segments) {
            long at = segment.begin();
            while (at < segment.end()) {
                Map.Entry<Long, BackupPiece> covering = pieces.floorEntry(at);
                if (covering != null && covering.getValue().end() > at) {
                    at = covering.getValue().end();
                } else {
                    long end =
                            Math.min(segment.end(), Objects.requireNonNullElse(pieces.higherKey(at), Long.MAX_VALUE));
                    missing.add(new Extent(at, end));
                    at = end;
                }
            }
        }
        return missing;
    }

    private BackupPiece copyPiece(PinnedLog log, long begin, long end) throws IOException {
        int length = 0;
        boolean isCorrupt = false;
        Tail tail = copiedTail;
        while (begin + length < end && length + BackupAdmin.READ_BYTES_MAX <= BackupPiece.BYTES) {
            long at = begin + length;
            Entries entries = source.readLog(log.pin(), at, (int) Math.min(BackupAdmin.READ_BYTES_MAX, end - at));
            if (BackupPiece.checksum(entries.bytes(), entries.bytes().length) != entries.checksum()) {
                throw new IOException("the log at position " + at + " was corrupted on its way from the server");
            }
            length = append(length, entries.bytes());
            isCorrupt |= entries.corrupt();
            if (entries.lastPosition() > tail.position()) {
                tail = new Tail(entries.lastPosition(), entries.lastChecksum());
            }
        }
        boolean beginsSegment = log.segments().stream().anyMatch(segment -> segment.begin() == begin);
        BackupPiece piece = put(BackupPiece.ofLog(number, log.logId()), begin, length, beginsSegment, isCorrupt);
        copied.put(begin, piece);
        copiedTail = tail;
        return piece;
    }

    private int append(int length, byte[] bytes) throws IOException {
        if (bytes.length == 0) {
            throw new IOException("the server sent no bytes of its log; repeat the backup");
        }
        int newLength = length + bytes.length;
        if (newLength > buffer.length) {
            buffer = Arrays.copyOf(buffer, Math.max(newLength, Math.min(BackupPiece.BYTES, 2 * newLength)));
        }
        System.arraycopy(bytes, 0, buffer, length, bytes.length);
        pacer.pass(bytes.length);
        return newLength;
    }

    private BackupPiece put(String owner, long position, int length, boolean beginsSegment, boolean isCorrupt)
            throws IOException {
        var piece = new BackupPiece(
                owner, position, length, BackupPiece.checksum(buffer, length), beginsSegment, isCorrupt);
        store.put(piece.name(), buffer, length);
        stored.put(piece.name(), (long) length);
        copiedBytes += length;
        return piece;
    }
}
