package io.ternmq.backup.standby;

import io.ternmq.admin.BackupAdmin.Site;
import io.ternmq.backup.BackupHistory;
import io.ternmq.backup.CommitDecisions;
import io.ternmq.backup.ConsistentCut;
import io.ternmq.backup.CorruptFileException;
import io.ternmq.backup.GapException;
import io.ternmq.backup.Restore;
import io.ternmq.backup.Round;
import io.ternmq.backup.SiteState;
import io.ternmq.broker.account.Authentication;
import io.ternmq.log.CommitLog;
import io.ternmq.log.entry.EntryLayout;
import io.ternmq.log.entry.EntryView;
import io.ternmq.log.fault.DivergentEntryException;
import io.ternmq.log.recovery.LogAssembler;
import io.ternmq.protocol.file.AtomicFile;
import io.ternmq.protocol.file.OwnerOnly;
import io.ternmq.shard.ShardLog;
import io.ternmq.shard.SiteFence;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import org.agrona.CloseHelper;
import org.agrona.collections.MutableLong;
import org.jspecify.annotations.Nullable;

/**
 * A standby's logs, which are open without a writer, so their indexes and checkpoints stay current. With several
 * shards, a round is first stored in the directory, and applied only up to the cuts of a complete round. So the logs
 * are of one moment, also after a crash. Not thread-safe.
 */
final class StandbyCopy implements AutoCloseable {
    private static final String ROUNDS = "rounds";
    private static final int APPEND_BYTES = 1024 * 1024;

    private final Path directory;
    private final Restore.LogOpener opener;
    private final List<ShardLog> logs = new ArrayList<>();
    /** The stored rounds that the logs do not have in full, oldest first. */
    private final List<Path> held = new ArrayList<>();

    private List<Round.Cursor> ends = List.of();
    private List<Long> cuts = List.of();
    private long nextFile;

    private StandbyCopy(Path directory, Restore.LogOpener opener) {
        this.directory = directory;
        this.opener = opener;
    }

    static StandbyCopy open(Path directory, Restore.LogOpener opener) throws IOException {
        var copy = new StandbyCopy(directory, opener);
        try {
            copy.recover();
            return copy;
        } catch (IOException | RuntimeException e) {
            copy.close();
            throw e;
        }
    }

    private void recover() throws IOException {
        while (Files.exists(Restore.logDirectory(directory, logs.size()))) {
            addLog(0);
        }
        ends = logEnds();
        if (Files.exists(directory.resolve(ROUNDS))) {
            for (Path file : StandbyDirectory.list(directory.resolve(ROUNDS), "\\d+")) {
                nextFile = Long.parseLong(String.valueOf(file.getFileName())) + 1;
                try {
                    hold(file, read(file));
                } catch (GapException | CorruptFileException unusable) {
                    dropHeld(); // the feed has them again, or a new seed follows
                    ends = logEnds();
                    return;
                }
            }
        }
    }

    private void addLog(long newLogId) throws IOException {
        ShardLog opened = opener.open(Restore.logDirectory(directory, logs.size()), newLogId);
        logs.add(opened);
        opened.publishAll();
    }

    private List<Round.Cursor> logEnds() {
        return logs.stream()
                .map(opened -> new Round.Cursor(
                        opened.log().logId(),
                        opened.log().endPosition(),
                        Integer.toUnsignedLong(opened.log().end().checksum())))
                .toList();
    }

    List<ShardLog> logs() {
        return logs;
    }

    /** Returns where the next round must begin. */
    List<Round.Cursor> ends() {
        return ends;
    }

    BackupHistory history() {
        return new BackupHistory(
                logs.get(0).log().logId(), logs.get(0).table().getOrDefault(BackupHistory.RESTORE_ID, ""));
    }

    @Nullable
    Site site() {
        return logs.get(0).table().get(SiteState.KEY);
    }

    /** Returns the site that has fenced all shards, whose logs are then complete; null for none. */
    @Nullable
    String fencedBy() {
        return logs.stream().allMatch(opened -> opened.table().contains(SiteFence.KEY))
                ? logs.get(0).table().get(SiteFence.KEY)
                : null;
    }

    /** Returns the log time of the newest entry. */
    long timeMs() {
        return logs.stream()
                .mapToLong(opened -> opened.log().lastTimeMs())
                .max()
                .orElseThrow();
    }

    @Nullable
    String keyFingerprint() {
        return Authentication.keyFingerprintInUse(logs.get(0).catalog());
    }

    /** After any other failure than a {@link GapException}, the copy must be opened again. */
    void add(Round round) throws IOException {
        if (!round.continues(ends)) {
            throw new GapException("the next round does not continue this standby's log");
        }
        requireNoShorterLog(round);
        if (round.isEmpty() && held.isEmpty() && round.parts().size() == logs.size()) {
            return;
        }
        if (round.parts().size() == 1 && logs.size() == 1 && held.isEmpty()) {
            append(0, round.parts().get(0), Long.MAX_VALUE);
            fsync();
            ends = logEnds();
        } else {
            Path file = OwnerOnly.createDirectories(directory.resolve(ROUNDS))
                    .resolve(String.format(Locale.ROOT, "%018d", nextFile++));
            AtomicFile.replace(file, round.encode());
            try {
                hold(file, round);
            } catch (GapException gap) {
                dropHeld();
                ends = logEnds();
                throw gap;
            }
        }
    }

    /** A round without entries would hide that the first site has lost some, as after a rollback of its disk. */
    private void requireNoShorterLog(Round round) throws GapException {
        for (int shard = 0; shard < Math.min(logs.size(), round.parts().size()); shard++) {
            Round.Part part = round.parts().get(shard);
            CommitLog log = logs.get(shard).log();
            if (part.cut() < log.endPosition() && part.timeMs() > log.lastTimeMs()) {
                throw GapException.divergence("shard " + shard + " of the first site has a shorter log");
            }
        }
    }

    private void hold(Path file, Round round) throws IOException {
        held.add(file);
        ends = round.endsAfter(ends);
        if (round.isComplete()) {
            while (logs.size() < round.parts().size()) {
                addLog(round.parts().get(logs.size()).logId());
            }
            cuts = round.parts().stream().map(Round.Part::cut).toList();
            applyHeld(cuts);
        }
    }

    private void applyHeld(List<Long> limits) throws IOException {
        List<Path> applied = new ArrayList<>();
        for (Path file : held) {
            List<Round.Part> parts = read(file).parts();
            boolean isWhole = true;
            for (int shard = 0; shard < parts.size(); shard++) {
                if (shard < limits.size()) {
                    append(shard, parts.get(shard), limits.get(shard));
                }
                isWhole &= shard < logs.size()
                        && logs.get(shard).log().endPosition()
                                >= parts.get(shard).end();
            }
            if (isWhole) {
                applied.add(file);
            }
        }
        fsync();
        for (Path file : applied) {
            Files.delete(file);
        }
        held.removeAll(Set.copyOf(applied));
    }

    private static Round read(Path file) throws IOException {
        return Round.decode(file.toString(), Files.readAllBytes(file));
    }

    private void append(int shard, Round.Part part, long limit) throws IOException {
        CommitLog log = logs.get(shard).log();
        long end = Math.min(limit, part.end());
        try {
            // The loop skips the entries that the log seems to have already.
            if (part.begin() < log.endPosition()
                    && part.entries().length >= EntryLayout.HEADER_BYTES
                    && ByteBuffer.wrap(part.entries()).getLong(EntryLayout.TIME) > log.lastTimeMs()) {
                throw new DivergentEntryException("a later entry has the position " + part.begin());
            }
            for (long windowBytes = APPEND_BYTES; log.endPosition() < end; ) {
                long at = log.endPosition();
                if (at < part.begin() || (windowBytes > APPEND_BYTES && windowBytes >= 2 * (end - at))) {
                    throw new DivergentEntryException("no entry begins at position " + at);
                }
                var bytes = ByteBuffer.wrap(
                        part.entries(), (int) (at - part.begin()), (int) Math.min(windowBytes, end - at));
                if (!log.appendReplicated(bytes)) {
                    throw new IOException(directory + ": the disk is full");
                }
                windowBytes = log.endPosition() == at ? 2 * windowBytes : APPEND_BYTES;
                var _ = log.workOnCheckpoint(log.lastTimeMs());
            }
        } catch (DivergentEntryException e) {
            throw GapException.divergence("shard " + shard + " of the first site has another log: " + e.getMessage());
        }
        logs.get(shard).publish();
    }

    private void fsync() {
        logs.forEach(opened -> opened.log().fsync());
    }

    /**
     * Writes checkpoints, and deletes freed segments.
     *
     * @throws GapException if a log is corrupt
     */
    void maintain(long nowMs) throws GapException {
        for (ShardLog opened : logs) {
            while (opened.log().workOnCheckpoint(Math.max(nowMs, opened.log().lastTimeMs())) > 0) {
                opened.publish();
            }
            if (opened.log().corruptionCount() > 0 || opened.log().readOnlyReason() != null) {
                throw new GapException("this standby's log of shard " + logs.indexOf(opened) + " is corrupt");
            }
        }
    }

    /** Adds the records of the Kafka transactions that shard 0 has committed. No round may follow. */
    void completeTransactions() throws IOException {
        CommitDecisions decisions = CommitDecisions.of(logs.get(0));
        List<Long> limits = new ArrayList<>(List.of(0L));
        for (int shard = 1; shard < cuts.size(); shard++) {
            var required = new MutableLong();
            Predicate<EntryView> scan = ConsistentCut.afterCut(cuts.get(shard), decisions, required::set);
            for (Path file : held) {
                List<Round.Part> parts = read(file).parts();
                Round.Part part = shard < parts.size() ? parts.get(shard) : null;
                if (part != null
                        && LogAssembler.takeWhile(part.logId(), part.begin(), part.entries(), scan)
                                < part.entries().length) {
                    break;
                }
            }
            limits.add(required.get());
        }
        applyHeld(limits);
        dropHeld();
    }

    private void dropHeld() throws IOException {
        Restore.deleteTree(directory.resolve(ROUNDS));
        AtomicFile.fsyncDirectory(directory);
        held.clear();
    }

    @Override
    public void close() throws IOException {
        try {
            CloseHelper.closeAll(logs);
        } finally {
            logs.clear();
        }
    }
}
