package io.ternmq.backup.standby;

import io.ternmq.backup.GapException;
import io.ternmq.backup.Restore;
import io.ternmq.backup.Round;
import io.ternmq.broker.account.Authentication;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;

/**
 * The copy that a promotion would serve, and the key that its secrets need. It is opened again after a failure, and
 * replaced by a seed. Not thread-safe.
 */
final class CurrentCopy implements AutoCloseable {
    private final SiteChange change;
    private final StandbyKey key;
    private final EpochClock clock;

    private @Nullable StandbyCopy copy;
    private long timeMs;
    /** Only users store the fingerprint in the log, but alert channels need the key too. */
    private String announcedKey = "";

    private String neededKey = "";
    private boolean lacksKey;

    CurrentCopy(SiteChange change, StandbyKey key, EpochClock clock) {
        this.change = change;
        this.key = key;
        this.clock = clock;
    }

    StandbyDirectory directory() {
        return change.directory();
    }

    Restore.LogOpener opener() {
        return change.opener();
    }

    boolean exists() {
        return copy != null || directory().hasCopy();
    }

    /** Returns null before the first seed is complete. */
    @Nullable
    StandbyCopy open() throws IOException {
        if (copy == null && directory().hasCopy()) {
            copy = StandbyCopy.open(directory().copy(), opener());
        }
        timeMs = copy == null ? 0 : copy.timeMs();
        return copy;
    }

    /** Returns null unless the copy is open. */
    @Nullable
    StandbyCopy peek() {
        return copy;
    }

    /** Returns the log time of the newest entry; 0 without a copy. */
    long timeMs() {
        return timeMs;
    }

    /** @param round null to do only the housekeeping */
    void apply(@Nullable Round round) throws IOException {
        StandbyCopy current = Objects.requireNonNull(open());
        try {
            if (round != null) {
                current.add(round);
            }
            current.maintain(clock.time());
            timeMs = current.timeMs();
        } catch (GapException gapOnly) {
            throw gapOnly;
        } catch (IOException | RuntimeException e) {
            copy = null;
            current.close();
            throw e;
        }
        requireKey(round == null ? announcedKey : round.keyFingerprint());
    }

    /** @param fingerprint of the key that the first site uses; empty for none */
    void requireKey(String fingerprint) {
        announcedKey = fingerprint;
        if (!needed().equals(neededKey)) {
            checkKey(new byte[0]);
        }
    }

    private String needed() {
        return Objects.requireNonNullElse(copy == null ? null : copy.keyFingerprint(), announcedKey);
    }

    /** Reads the key's file again, after it has stored the offered key in a missing one. */
    void checkKey(byte[] offered) {
        String needed = needed();
        byte[] own = needed.isEmpty() ? new byte[0] : key.load(offered);
        lacksKey = !needed.isEmpty()
                && (own.length == 0 || !Authentication.keyFingerprint(own).equals(needed));
        neededKey = needed;
    }

    boolean lacksKey() {
        return lacksKey;
    }

    /** Returns the fingerprint of the key to ask the source for, or null. */
    @Nullable
    String wantedKey() {
        checkKey(new byte[0]);
        return lacksKey && key.load(new byte[0]).length == 0 ? neededKey : null;
    }

    /** Sets a replaced site's own log aside, so that its tail can be read while the seed runs. */
    void beforeSeed(String history) throws IOException {
        StandbyCopy current = open();
        if (current != null && !current.history().name().equals(history) && current.fencedBy() != null) {
            change.keepDiverged(take(), true);
            timeMs = 0;
        }
    }

    /**
     * Makes a seed's copy the current one, or deletes it if that fails.
     *
     * @param hasDiverged whether the old copy has entries that its history lacks
     */
    StandbyCopy replace(Path next, String history, boolean hasDiverged) throws IOException {
        try {
            StandbyCopy old = open();
            boolean leavesHistory = old != null && !old.history().name().equals(history);
            if (old != null && (leavesHistory || hasDiverged)) {
                change.keepDiverged(take(), leavesHistory);
            } else if (old != null) {
                take().close();
            }
            directory().switchTo(next);
        } finally {
            directory().deleteOtherCopies();
        }
        return Objects.requireNonNull(open());
    }

    /** Leaves the open copy to the caller. */
    StandbyCopy take() {
        StandbyCopy taken = Objects.requireNonNull(copy);
        copy = null;
        return taken;
    }

    @Override
    public void close() throws IOException {
        if (copy != null) {
            try (StandbyCopy current = take()) {
                current.logs()
                        .forEach(opened ->
                                opened.log().checkpointNow(opened.log().lastTimeMs()));
            }
        }
    }
}
