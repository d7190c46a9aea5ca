package io.ternmq.backup;

import io.ternmq.admin.ServerAdmin;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Adds a site's new entries to a store, and heartbeats while there are none. Not thread-safe. */
final class RoundWriter {
    private final StoredRounds rounds;
    private final WriterClaim claim;
    private final LongSupplier clock;
    private final BooleanSupplier isFenced;

    private RoundReader reader;
    /** Null until the store's last round is known. */
    private @Nullable List<Round.Cursor> ends;

    private long nextNumber;
    private boolean isSettled;
    private boolean isOwner;
    private long heartbeatMs;
    private long storedMs;

    enum Result {
        /** The store has everything that was acknowledged before the call. */
        CURRENT,
        /** Call again at once. */
        BACKLOG,
        /** The entries must wait for the {@link WriterClaim}. */
        CLAIMING
    }

    /** The store has no backup of the history, and no round. */
    static final class NoBackupException extends IOException {
        private static final long serialVersionUID = 1;
    }

    /** @param clock the log time of the metadata shard */
    RoundWriter(StoredRounds rounds, LongSupplier clock, BooleanSupplier isFenced, long memberSinceMs) {
        this.rounds = rounds;
        this.claim = new WriterClaim(rounds, clock, memberSinceMs);
        this.clock = clock;
        this.isFenced = isFenced;
        this.reader = new RoundReader(rounds.history());
    }

    /** Returns whether no other server writes the history, as far as the last call has seen. */
    boolean isOwner() {
        return isOwner;
    }

    /** Returns the log time until which the rounds have everything; 0 while that is unknown. */
    long storedMs() {
        return storedMs;
    }

    /**
     * Writes a round, if one is due. May be called again after a failure.
     *
     * @throws GapException if the rounds can continue only after another backup, or only in another history
     */
    Result write(ServerAdmin source) throws IOException {
        long beginMs = clock.getAsLong();
        try {
            Round round = ends == null ? resume(source, beginMs) : reader.next(source, ends);
            Result result = round == null ? Result.CLAIMING : write(round, beginMs);
            if (result == Result.CURRENT) {
                storedMs = round == null || round.isEmpty() ? beginMs : round.timeMs();
            }
            return result;
        } catch (IOException | RuntimeException e) {
            forgetPosition();
            throw e;
        }
    }

    private void forgetPosition() {
        ends = null;
        reader = new RoundReader(rounds.history());
    }

    private Result write(Round round, long nowMs) throws IOException {
        boolean isIdle = round.isEmpty() && isSettled;
        if (isIdle && nowMs - heartbeatMs < SiteTiming.HEARTBEAT_MS - SiteTiming.ROUND_MS / 2) {
            ends = round.ends();
            return Result.CURRENT;
        }
        heartbeatMs = nowMs;
        if (isIdle && isFenced.getAsBoolean()) {
            forgetPosition(); // the next number is the successor's, so the site only reads its last round again
            return Result.CURRENT;
        }
        // The previous round is missing if the store has lost it, or if another one is mounted in its place.
        boolean isInPlace = ends == null || rounds.store().exists(rounds.name(nextNumber - 1));
        if (!isInPlace || !rounds.store().create(rounds.name(nextNumber), round.encode())) {
            forgetPosition();
            return Result.BACKLOG;
        }
        claim.onStored();
        reader.onStored(round);
        nextNumber++;
        ends = round.ends();
        isSettled = round.isSettled();
        return round.isComplete() ? Result.CURRENT : Result.BACKLOG;
    }

    /** Returns what continues the last round, or else the newest backup; null until the claim is won. */
    private @Nullable Round resume(ServerAdmin source, long beginMs) throws IOException {
        long lastNumber;
        try {
            lastNumber = rounds.last(nextNumber - 1);
        } catch (NoSuchFileException noDirectory) {
            throw new NoBackupException();
        }
        nextNumber = lastNumber + 1;
        StoredRounds.Numbered last = rounds.lastIntact(lastNumber);
        // An empty round after a claim, even a corrupt one, would tell a fenced site's successor that it is a copy.
        isSettled = last != null
                && (isFenced.getAsBoolean()
                        ? last.round().isSettled() || last.round().isClaim()
                        : last.round().isSettled() && last.number() == lastNumber);
        if (last == null) {
            BackupManifest backup = BackupManifest.newest(rounds.store(), rounds.history());
            if (backup == null) {
                throw new NoBackupException();
            }
            isOwner = true;
            storedMs = backup.shards().get(0).timeMs();
            return reader.next(source, backup.cuts());
        }
        isOwner = claim.isWon();
        try {
            Round round = reader.next(source, last.round().ends());
            storedMs = round.isEmpty() ? beginMs : round.firstEntryMs();
            boolean isDone = round.isEmpty() && isSettled && isFenced.getAsBoolean();
            return isDone || awaitClaim(last.round(), lastNumber, beginMs) ? round : null;
        } catch (GapException gap) {
            storedMs = last.round().timeMs();
            if (gap.isDivergence()) {
                isOwner = false;
                throw gap;
            }
            return awaitClaim(last.round(), lastNumber, beginMs) ? afterGap(source, last.round(), gap) : null;
        }
    }

    private boolean awaitClaim(Round last, long lastNumber, long listedMs) throws IOException {
        isOwner = claim.advance(last, lastNumber, listedMs);
        reader = isOwner ? reader : new RoundReader(rounds.history());
        return isOwner;
    }

    private Round afterGap(ServerAdmin source, Round last, GapException gap) throws IOException {
        BackupManifest backup = BackupManifest.newest(rounds.store(), rounds.history());
        if (backup == null || backup.shards().get(0).timeMs() <= last.timeMs()) {
            throw gap;
        }
        reader = new RoundReader(rounds.history());
        isSettled = false;
        return reader.next(source, backup.cuts());
    }
}
