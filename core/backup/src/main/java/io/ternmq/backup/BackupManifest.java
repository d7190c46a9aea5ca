package io.ternmq.backup;

import io.ternmq.admin.BackupAdmin;
import io.ternmq.admin.BackupAdmin.BackupSummary;
import io.ternmq.log.index.PositionRanges;
import io.ternmq.shard.ClockHistory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lists everything that one backup consists of. It is written last, so a backup exists once its manifest does.
 * The file is {@code backup-ID.manifest}, where the id is the UTC time. A second file,
 * {@code backup-ID.manifest-copy}, stands in if the first is corrupt. Older versions ignore further words on a line.
 * The lines name the {@link BackupPiece}s:
 * <pre>
 *   ternmq-backup 1                                              2 if there is a line "freed"
 *   backup ID SERIES KEY_FINGERPRINT COPIED_BYTES [RESTORE_ID]   the fingerprint is "-" without a key
 *   shard LOG_ID TIME_MS LAST_ENTRY_POSITION ITS_CHECKSUM [CLOCK] for each shard, followed by:
 *   extension POSITION                                           only if there are Kafka transactions
 *   base POSITION LOG_START EARLIEST_TIME_MS                     a checkpoint; position 0 is the empty state
 *   freed BEGIN END                                              a later range that this base does not need
 *   checkpoint PIECE
 *   segment PIECE [corrupt]                                      a piece that begins a segment
 *   log PIECE [corrupt]
 *   checksum CRC_32C                                             of everything before this line
 * </pre>
 *
 * @param series the id of the first backup in this unbroken history of the logs
 * @param restoreId see {@link BackupHistory}
 * @param keyFingerprint empty if the logs hold no secrets
 * @param shards by number
 */
record BackupManifest(
        String id, String series, String restoreId, String keyFingerprint, long copiedBytes, List<ShardImage> shards) {
    static final String PREFIX = "backup-";

    /** Enough for about 6 TB of log. */
    static final int BYTES_MAX = 64 * 1024 * 1024;

    private static final String SUFFIX = ".manifest";
    private static final String COPY_SUFFIX = "-copy";
    private static final String HEAD = "ternmq-backup 1";
    private static final String HEAD_WITH_GAPS = "ternmq-backup 2";
    private static final String END = "checksum ";
    private static final String NO_KEY = "-";
    private static final Pattern NAME = Pattern.compile("backup-\\d{8}T\\d{9}Z\\.manifest");
    private static final DateTimeFormatter ID =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmssSSS'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    /** The last valid entry that was copied. Its chained checksum covers the whole log before it. */
    record Tail(long position, long checksum) {
        static final Tail NONE = new Tail(BackupAdmin.NO_ENTRY, BackupAdmin.NO_ENTRY);
    }

    /**
     * A starting point for replay (a base), with the backup files that hold its checkpoint.
     *
     * @param deleted the ranges of the log that a replay does not need
     */
    record StoredBase(long position, PositionRanges deleted, long timeMs, List<BackupPiece> pieces) {
        long startPosition() {
            return deleted.skip(0);
        }

        /** Returns the deleted ranges after the start. */
        PositionRanges freed() {
            return deleted.within(startPosition(), Long.MAX_VALUE);
        }
    }

    /**
     * The backup of one shard.
     *
     * @param timeMs the log time when its log was pinned
     * @param clock converts the log times of the image
     * @param bases the starting points for replay, sorted by position; at least one
     * @param log the pieces of the log, sorted by position
     * @param extensionPosition the log's end at {@code timeMs}, if more was copied for the {@link ConsistentCut};
     *     otherwise {@link #NO_EXTENSION}
     */
    record ShardImage(
            long logId,
            long timeMs,
            Tail tail,
            List<StoredBase> bases,
            List<BackupPiece> log,
            ClockHistory clock,
            long extensionPosition) {
        static final long NO_EXTENSION = Long.MAX_VALUE;

        ShardImage extendedAt(long position, Tail newTail, List<BackupPiece> newLog) {
            return new ShardImage(logId, timeMs, newTail, bases, newLog, clock, position);
        }

        boolean isExtended() {
            return extensionPosition != NO_EXTENSION;
        }

        /**
         * Returns the newest replay starting point (base) that allows a restore to the given time. If none does,
         * returns the oldest one.
         */
        StoredBase baseFor(long untilMs) {
            StoredBase found = bases.get(0);
            for (StoredBase base : bases) {
                found = base.timeMs <= untilMs ? base : found;
            }
            return found;
        }

        long earliestMs() {
            return bases.stream().mapToLong(StoredBase::timeMs).min().orElseThrow();
        }

        /** Returns whether the image begins with the first entry that the log ever had. */
        boolean isFromCreation() {
            return bases.get(0).position == 0 && bases.get(0).deleted.count() == 0;
        }

        Stream<BackupPiece> pieces() {
            return Stream.concat(bases.stream().flatMap(base -> base.pieces.stream()), log.stream());
        }

        boolean isCorrupt() {
            PositionRanges deleted = last(bases).deleted;
            return IntStream.range(0, log.size())
                    .anyMatch(i -> log.get(i).isCorrupt()
                            || (i > 0
                                    && !deleted.covers(
                                            log.get(i - 1).end(), log.get(i).position())));
        }
    }

    /**
     * Returns the id for a backup taken at the given time. The id sorts after {@code newest} even if the clock was set
     * back.
     */
    static String newId(long timeMs, @Nullable String newest) {
        long afterMs = newest == null ? 0 : ID.parse(newest, Instant::from).toEpochMilli() + 1;
        return ID.format(Instant.ofEpochMilli(Math.max(timeMs, afterMs)));
    }

    static String name(String id) {
        return PREFIX + id + SUFFIX;
    }

    /** Returns the ids of a store's backups, newest first. */
    static List<String> ids(BackupStore store) throws IOException {
        return store.list(PREFIX).keySet().stream()
                .filter(NAME.asMatchPredicate())
                .map(name -> name.substring(PREFIX.length(), name.length() - SUFFIX.length()))
                .sorted(Comparator.reverseOrder())
                .toList();
    }

    /** Returns the copies among the files that have lost their manifest. */
    static List<String> orphanedCopies(BackupStore store) throws IOException {
        Set<String> files = store.list(PREFIX).keySet();
        return files.stream()
                .filter(file -> file.endsWith(COPY_SUFFIX))
                .filter(file -> {
                    String original = file.substring(0, file.length() - COPY_SUFFIX.length());
                    return NAME.matcher(original).matches() && !files.contains(original);
                })
                .toList();
    }

    /** Returns what is known of a backup whose manifest cannot be read. */
    static BackupSummary unreadable(BackupStore store, String id) {
        Instant time = ID.parse(id, Instant::from);
        return new BackupSummary(id, store.location(), time, time, 0, 0, 0, false, false, null, true);
    }

    BackupHistory history() {
        return new BackupHistory(shards.get(0).logId, restoreId);
    }

    /** Returns where the rounds that follow this backup begin. */
    List<Round.Cursor> cuts() {
        return shards.stream()
                .map(shard -> shard.isExtended()
                        ? new Round.Cursor(shard.logId, shard.extensionPosition, BackupAdmin.NO_ENTRY)
                        : new Round.Cursor(
                                shard.logId,
                                shard.log.isEmpty() ? 0 : last(shard.log).end(),
                                shard.tail.checksum))
                .toList();
    }

    /** Returns the newest backup of each history, by the history's name. Skips corrupt manifests. */
    static Map<String, BackupManifest> newestByHistory(BackupStore store) throws IOException {
        Map<String, BackupManifest> newest = new TreeMap<>();
        for (String id : ids(store)) {
            readIntact(store, id)
                    .ifPresent(backup -> newest.putIfAbsent(backup.history().name(), backup));
        }
        return newest;
    }

    /** Returns the newest backup of one history, or null. */
    static @Nullable BackupManifest newest(BackupStore store, String history) throws IOException {
        for (String id : ids(store)) {
            Optional<BackupManifest> backup = readIntact(store, id);
            if (backup.isPresent() && backup.get().history().name().equals(history)) {
                return backup.get();
            }
        }
        return null;
    }

    private static Optional<BackupManifest> readIntact(BackupStore store, String id) throws IOException {
        try {
            return Optional.of(read(store, id));
        } catch (CorruptFileException | NoSuchFileException corruptOrPruned) {
            return Optional.empty();
        }
    }

    /** Returns a copy without the lists of log files, for comparing many backups in little memory. */
    BackupManifest withoutLog() {
        return new BackupManifest(
                id,
                series,
                restoreId,
                keyFingerprint,
                copiedBytes,
                shards.stream()
                        .map(shard -> new ShardImage(
                                shard.logId,
                                shard.timeMs,
                                shard.tail,
                                shard.bases,
                                List.of(),
                                shard.clock,
                                shard.extensionPosition))
                        .toList());
    }

    /** Returns the system time up to which the backup has all data of every shard. */
    long timeMs() {
        return timeMs(shards);
    }

    static long timeMs(List<ShardImage> shards) {
        return shards.stream()
                .mapToLong(shard -> shard.clock.clockMs(shard.timeMs))
                .min()
                .orElseThrow();
    }

    /**
     * Returns the earliest time to which all shards can be restored. A result later than {@link #timeMs} means that no
     * such time exists.
     */
    long earliestMs() {
        return IntStream.range(0, shards.size())
                .mapToLong(number -> shards.get(number).clock.clockMs(earliestLogMs(number)))
                .max()
                .orElseThrow();
    }

    /** Returns the earliest log time to which a shard can be restored. An added shard was empty before its creation. */
    long earliestLogMs(int number) {
        ShardImage shard = shards.get(number);
        return number > 0 && shard.isFromCreation() ? 0 : shard.earliestMs();
    }

    Stream<BackupPiece> pieces() {
        return shards.stream().flatMap(ShardImage::pieces);
    }

    /** @param stored the sizes of the store's pieces */
    boolean isIntact(Map<String, Long> stored) {
        return shards.stream().noneMatch(ShardImage::isCorrupt) && pieces().allMatch(piece -> piece.isIn(stored));
    }

    BackupSummary summary(BackupStore store, boolean isDamaged) {
        return new BackupSummary(
                id,
                store.location(),
                Instant.ofEpochMilli(timeMs()),
                Instant.ofEpochMilli(Math.min(earliestMs(), timeMs())),
                shards.size(),
                pieces().mapToLong(BackupPiece::bytes).sum(),
                copiedBytes,
                shards.stream().anyMatch(ShardImage::isCorrupt),
                !keyFingerprint.isEmpty() && !AccessKeyCopy.isIn(store, keyFingerprint),
                history().name(),
                isDamaged);
    }

    void write(BackupStore store) throws IOException {
        StringBuilder text = new StringBuilder();
        boolean hasGaps = shards.stream()
                .flatMap(shard -> shard.bases.stream())
                .anyMatch(base -> base.freed().count() > 0);
        line(text, hasGaps ? HEAD_WITH_GAPS : HEAD);
        String key = keyFingerprint.isEmpty() ? NO_KEY : keyFingerprint;
        line(text, "backup", id, series, key, copiedBytes + (restoreId.isEmpty() ? "" : " " + restoreId));
        for (ShardImage shard : shards) {
            line(
                    text,
                    "shard",
                    Long.toHexString(shard.logId),
                    shard.timeMs,
                    shard.tail.position,
                    (shard.tail.checksum + " " + shard.clock.text()).strip());
            if (shard.isExtended()) {
                line(text, "extension", shard.extensionPosition);
            }
            for (StoredBase base : shard.bases) {
                line(text, "base", base.position, base.startPosition(), base.timeMs);
                LogRanges.extents(base.freed()).forEach(range -> line(text, "freed", range.begin(), range.end()));
                base.pieces.forEach(piece -> line(text, "checkpoint", piece.name()));
            }
            for (BackupPiece piece : shard.log) {
                line(
                        text,
                        piece.beginsSegment() ? "segment" : "log",
                        piece.name() + (piece.isCorrupt() ? " corrupt" : ""));
            }
        }
        line(text, END + checksum(text.toString()));
        byte[] bytes = text.toString().getBytes(StandardCharsets.ISO_8859_1);
        if (bytes.length > BYTES_MAX) {
            throw new IOException("manifest: " + bytes.length + " bytes (expected: at most " + BYTES_MAX + ")");
        }
        store.put(name(id) + COPY_SUFFIX, bytes, bytes.length);
        store.put(name(id), bytes, bytes.length);
    }

    private static void line(StringBuilder text, Object... words) {
        text.append(Stream.of(words).map(String::valueOf).collect(Collectors.joining(" ", "", "\n")));
    }

    private static String checksum(String text) {
        return HexFormat.of()
                .toHexDigits(BackupPiece.checksum(text.getBytes(StandardCharsets.ISO_8859_1), text.length()));
    }

    /** @throws IOException if the manifest is missing, corrupt or of a newer format */
    static BackupManifest read(BackupStore store, String id) throws IOException {
        return read(store, id, problem -> {});
    }

    /** @param damage told if the manifest is corrupt, but its copy could be read */
    static BackupManifest read(BackupStore store, String id, Consumer<String> damage) throws IOException {
        try {
            return readFile(store, id, name(id));
        } catch (CorruptFileException corrupt) {
            try {
                BackupManifest copy = readFile(store, id, name(id) + COPY_SUFFIX);
                damage.accept(corrupt.getMessage() + "; its copy is used");
                return copy;
            } catch (NoSuchFileException | CorruptFileException noCopy) {
                throw corrupt;
            }
        }
    }

    private static BackupManifest readFile(BackupStore store, String id, String file) throws IOException {
        String text = new String(store.get(file, BYTES_MAX), StandardCharsets.ISO_8859_1);
        String body = text.substring(0, Math.max(0, text.lastIndexOf(END)));
        if (!text.substring(body.length()).equals(END + checksum(body) + "\n")) {
            throw new CorruptFileException(file + " is corrupt");
        }
        if (!body.startsWith(HEAD + "\n") && !body.startsWith(HEAD_WITH_GAPS + "\n")) {
            throw new IOException(name(id) + ": an unknown format (expected: '" + HEAD + "'; a newer TernMQ wrote it)");
        }
        try {
            BackupManifest manifest = parse(body.lines().skip(1).iterator());
            if (!manifest.id.equals(id)
                    || manifest.shards.isEmpty()
                    || manifest.shards.stream().anyMatch(shard -> shard.bases.isEmpty())) {
                throw new IllegalArgumentException("incomplete, or of another backup");
            }
            return manifest;
        } catch (IllegalArgumentException | IndexOutOfBoundsException | NoSuchElementException e) {
            throw new IOException(name(id) + " is malformed: " + e.getMessage(), e);
        }
    }

    private static BackupManifest parse(Iterator<String> lines) {
        String[] head = lines.next().split(" ", -1);
        List<ShardImage> shards = new ArrayList<>();
        while (lines.hasNext()) {
            String[] words = lines.next().split(" ", -1);
            switch (words[0]) {
                case "shard" ->
                    shards.add(new ShardImage(
                            Long.parseUnsignedLong(words[1], 16),
                            Long.parseLong(words[2]),
                            new Tail(Long.parseLong(words[3]), Long.parseLong(words[4])),
                            new ArrayList<>(),
                            new ArrayList<>(),
                            ClockHistory.parse(words.length > 5 ? words[5] : null),
                            ShardImage.NO_EXTENSION));
                case "extension" -> {
                    ShardImage shard = shards.remove(shards.size() - 1);
                    shards.add(shard.extendedAt(Long.parseLong(words[1]), shard.tail, shard.log));
                }
                case "base" ->
                    last(shards)
                            .bases
                            .add(new StoredBase(
                                    Long.parseLong(words[1]),
                                    PositionRanges.of(0, Long.parseLong(words[2])),
                                    Long.parseLong(words[3]),
                                    new ArrayList<>()));
                case "freed" -> {
                    List<StoredBase> bases = last(shards).bases;
                    StoredBase base = bases.remove(bases.size() - 1);
                    PositionRanges deleted = base.deleted.with(Long.parseLong(words[1]), Long.parseLong(words[2]));
                    bases.add(new StoredBase(base.position, deleted, base.timeMs, base.pieces));
                }
                case "checkpoint" -> last(last(shards).bases).pieces.add(BackupPiece.parse(words[1], false, false));
                case "segment", "log" ->
                    last(shards).log.add(BackupPiece.parse(words[1], words[0].equals("segment"), words.length > 2));
                default -> throw new IllegalArgumentException("an unknown line");
            }
        }
        return new BackupManifest(
                head[1],
                head[2],
                head.length > 5 ? head[5] : "",
                head[3].equals(NO_KEY) ? "" : head[3],
                Long.parseLong(head[4]),
                shards);
    }

    private static <T> T last(List<T> list) {
        return list.get(list.size() - 1);
    }
}
