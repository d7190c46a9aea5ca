package io.ternmq.backup;

import io.ternmq.admin.ServerAdmin;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Adds a site's new entries to a store. Holds no state that the store lacks. Not thread-safe. */
final class RoundWriter {
    private final StoredRounds rounds;

    private RoundReader reader;
    /** Null until the store's last round is known. */
    private @Nullable List<Round.Cursor> ends;

    private long nextNumber;
    private boolean isSettled;
    private boolean isStoreChecked;

    RoundWriter(BackupStore store, String history) {
        this.rounds = new StoredRounds(store, history);
        this.reader = new RoundReader(history);
    }

    /**
     * Writes a round, unless the site is idle. May be called again after a failure.
     *
     * @return whether the store has everything that was acknowledged before the call
     * @throws GapException if the rounds can continue only after another backup
     */
    boolean write(ServerAdmin source) throws IOException {
        try {
            Round round = ends == null ? resume(source) : reader.next(source, ends);
            if (!round.isEmpty() || !isSettled) {
                return store(round);
            }
            ends = round.ends();
            return true;
        } catch (IOException | RuntimeException e) {
            reader = new RoundReader(rounds.history());
            if (e instanceof IOException) {
                ends = null;
            }
            throw e;
        }
    }

    /** Continues the last round, or else the newest backup. */
    private Round resume(ServerAdmin source) throws IOException {
        List<Long> numbers = rounds.numbers();
        nextNumber = numbers.isEmpty() ? nextNumber : numbers.get(numbers.size() - 1) + 1;
        Round last = numbers.isEmpty() ? null : rounds.readIntact(nextNumber - 1);
        isSettled = last != null && last.isSettled();
        if (last != null) {
            try {
                return reader.next(source, last.ends());
            } catch (GapException gap) {
                // With an older backup, a replaced or rolled-back site would write its past into these rounds.
                BackupManifest backup = BackupManifest.newest(rounds.store(), rounds.history());
                if (backup == null
                        || backup.shards().get(0).timeMs()
                                <= last.parts().get(0).timeMs()) {
                    throw gap;
                }
                reader = new RoundReader(rounds.history());
                isSettled = false;
            }
        }
        BackupManifest backup = BackupManifest.newest(rounds.store(), rounds.history());
        if (backup == null) {
            throw new GapException("the first backup is not complete yet");
        }
        return reader.next(source, backup.cuts());
    }

    private boolean store(Round round) throws IOException {
        String name = rounds.name(nextNumber);
        byte[] bytes = round.encode();
        if (!rounds.store().create(name, bytes)) {
            ends = null; // an earlier leader, or an earlier attempt, has written it
            reader = new RoundReader(rounds.history());
            return false;
        }
        if (!isStoreChecked && rounds.store().create(name, bytes)) {
            rounds.store().delete(List.of(name));
            throw new IOException(rounds.store().location() + " replaces an object despite If-None-Match (expected:"
                    + " a bucket with conditional writes)");
        }
        isStoreChecked = true;
        reader.onStored(round);
        nextNumber++;
        ends = round.ends();
        isSettled = round.isSettled();
        return round.isComplete();
    }
}
