package io.ternmq.backup;

import java.io.IOException;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Looks for what would fail a restore of a history: a missing file of its newest backup, or a gap in the rounds after
 * it. Each call lists one page of rounds, and reads only those around a missing name or a reported gap. Not
 * thread-safe.
 */
final class RoundAudit {
    private final StoredRounds rounds;
    private final NewestBackups backups;

    private String backupId = "";
    /** The last round that the backup replaces. */
    private long firstNumber;

    private long nextNumber;
    /** The rounds that were found missing or reported, until they are checked and found harmless. */
    private final NavigableSet<Long> suspects = new TreeSet<>();

    /**
     * @param backupId empty if there is no backup
     * @param intactMs a restore reaches this log time at least
     */
    record Damage(String reason, String backupId, long intactMs) {}

    RoundAudit(StoredRounds rounds) {
        this.rounds = rounds;
        this.backups = new NewestBackups(rounds.store());
    }

    String history() {
        return rounds.history();
    }

    /** Returns null if a restore would succeed, as far as the calls so far have seen. */
    @Nullable
    Damage check() throws IOException {
        BackupManifest backup = backups.manifests().get(rounds.history());
        if (backup == null) {
            return new Damage(rounds.store().location() + " has no backup of this history", "", 0);
        }
        if (!backup.id().equals(backupId)) {
            StoredRounds.Numbered first = rounds.lastContinuing(backup.cuts());
            firstNumber = first == null ? 0 : first.number();
            nextNumber = firstNumber;
            backupId = backup.id();
            suspects.clear();
        }
        if (nextNumber == firstNumber) {
            List<String> damaged =
                    BackupCatalog.damagedFiles(backup, rounds.store().list(BackupPiece.PREFIX));
            if (!damaged.isEmpty()) {
                return new Damage(damaged.get(0), backupId, 0);
            }
        }
        List<Long> reported = rounds.reportedGaps();
        reported.forEach(number -> suspects.add(Math.max(number, firstNumber)));
        findMissingNames();
        for (; !suspects.isEmpty(); suspects.pollFirst()) {
            Damage gap = gapAt(suspects.first(), backup);
            if (gap != null) {
                return gap;
            }
        }
        rounds.deleteReportedGaps(reported); // only now, because the next leader or site may have to close the gap
        return null;
    }

    private void findMissingNames() throws IOException {
        List<Long> page = rounds.numbers(nextNumber, StoredRounds.PAGE_NAMES);
        for (long number : page) {
            if (number != nextNumber) {
                suspects.add(nextNumber);
            }
            nextNumber = number + 1;
        }
        nextNumber = page.size() < StoredRounds.PAGE_NAMES ? firstNumber : nextNumber;
    }

    private @Nullable Damage gapAt(long number, BackupManifest backup) throws IOException {
        StoredRounds.Numbered before = rounds.lastIntact(number - 1);
        long backupMs = backup.shards().get(0).timeMs();
        boolean isAfterBackup = before != null && before.round().hasMoreThan(backup.cuts());
        try {
            var _ = rounds.next(
                    before == null ? number : before.number() + 1,
                    before == null ? backup.cuts() : before.round().endsAfter(backup.cuts()));
            return null;
        } catch (GapException gap) {
            long intactMs = before != null && isAfterBackup ? before.round().timeMs() : backupMs;
            return new Damage(String.valueOf(gap.getMessage()), backupId, intactMs);
        }
    }
}
