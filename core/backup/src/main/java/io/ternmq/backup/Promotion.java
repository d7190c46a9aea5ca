package io.ternmq.backup;

import io.ternmq.admin.BackupAdmin.Site;
import io.ternmq.backup.StandbyDirectory.Phase;
import io.ternmq.protocol.file.AtomicFile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Objects;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether and how a standby becomes a site. It delivers a fence, and then waits for the first site's last
 * round. If that comes, the switch is planned: nothing is lost, and the history continues. Otherwise a new history
 * begins.
 */
public final class Promotion {
    private static final long FENCE_MS_MAX = 3_000;
    /** A running site reads the fence and writes its last round well within this time. */
    private static final long SILENCE_MS = 2 * (ContinuousBackup.FENCE_POLL_MS + ContinuousBackup.ROUND_MS);
    /** The wait for a site that is known or required to run. It covers an election. */
    private static final long PATIENCE_MS = 20_000;

    private static final long TOTAL_MS_MAX = 120_000;
    private static final long POLL_MS = 20;
    private static final String NO_SITE = "none";

    private final Standby standby;
    private final SiteChange change;
    private final Feed feed;
    private final Mode mode;
    private final NanoClock clock;

    public enum Mode {
        /** Fails instead of losing anything. */
        PLANNED,
        /** Loses at most what a lost site has not passed on. */
        NORMAL,
        /** Promotes whatever the standby has, even without a fence. */
        FORCED
    }

    /**
     * @param isPlanned whether the standby had the first site's whole log
     * @param isFenced false if the fence is still to be delivered
     * @param dataTimeMs the log time of the newest entry
     */
    public record Result(boolean isPlanned, boolean isFenced, long dataTimeMs, String history) {}

    Promotion(Standby standby, SiteChange change, Feed feed, Mode mode, NanoClock clock) {
        this.standby = standby;
        this.change = change;
        this.feed = feed;
        this.mode = mode;
        this.clock = clock;
    }

    Result run() throws IOException {
        long beginNs = clock.nanoTime();
        // After a planned switch, the next site's first round names the site to fence.
        while (fencedBy() != null && standby.elapsedMs(beginNs) < SILENCE_MS && !standby.isVerifiedSince(beginNs)) {
            standby.pause(POLL_MS);
        }
        if (mode == Mode.PLANNED) {
            requireFollowing(beginNs);
        }
        Fence claim = claim();
        boolean isFenced = fencedBy() != null || (!claim.site().equals(NO_SITE) && deliver(claim));
        if (isFenced) {
            awaitLastRound(claim);
        }
        return finish(claim, isFenced);
    }

    /** A fence is final, so a healthy site must not get one from a standby that could not take over. */
    private void requireFollowing(long beginNs) throws IOException {
        while (fencedBy() == null && !standby.isVerifiedSince(beginNs)) {
            String problem = standby.obstacles();
            if (standby.elapsedMs(beginNs) > (problem.isEmpty() ? PATIENCE_MS : SILENCE_MS)) {
                throw new IOException("not promoted, and nothing has changed: the standby is behind"
                        + (problem.isEmpty() ? "" : " (" + problem + ")"));
            }
            standby.pause(POLL_MS);
        }
    }

    private StandbyCopy copy() throws IOException {
        StandbyCopy copy = standby.copy();
        if (copy == null) {
            throw new IOException("the standby has no data yet; see 'tern standby status'");
        }
        return copy;
    }

    private @Nullable String fencedBy() throws IOException {
        synchronized (standby) {
            return copy().fencedBy();
        }
    }

    private Fence claim() throws IOException {
        synchronized (standby) {
            StandbyCopy copy = copy();
            Site site = copy.site();
            if (site == null || !standby.gap().isEmpty()) {
                requireForce(
                        site == null
                                ? "the first site writes no continuous backup, and cannot be fenced"
                                : standby.gap());
            }
            if (standby.missingKey() != null) {
                requireForce("the users' secrets need the first site's access.key; copy it into the data directory");
            }
            Fence claim = change.directory().claim(site == null ? NO_SITE : site.id(), copy.history());
            requireOwn(claim, copy.fencedBy());
            return claim;
        }
    }

    private void requireForce(String problem) throws IOException {
        if (mode != Mode.FORCED) {
            throw new IOException("not promoted: " + problem + ". The standby has the data until "
                    + Instant.ofEpochMilli(standby.status().dataTimeMs()) + "; to promote that, pass --force");
        }
    }

    private static void requireOwn(Fence claim, @Nullable String winner) throws IOException {
        if (winner != null && !winner.equals(claim.successor())) {
            throw new IOException(
                    "not promoted: another standby has already replaced the first site, and this one will follow it");
        }
    }

    private boolean deliver(Fence claim) throws IOException {
        String winner;
        try {
            winner = Bounded.call(mode == Mode.PLANNED ? PATIENCE_MS : FENCE_MS_MAX, () -> feed.fence(claim));
        } catch (IOException e) {
            if (mode == Mode.PLANNED || !feed.meansLostSite(Objects.requireNonNullElse(e.getCause(), e))) {
                requireForce("the fence may not have reached " + feed.location() + " (" + e.getMessage() + ")");
            }
            return claim.successor().equals(fencedBy());
        }
        requireOwn(claim, winner);
        return true;
    }

    private void awaitLastRound(Fence claim) throws IOException {
        long beginNs = clock.nanoTime();
        long silenceMs = mode == Mode.PLANNED || feed.isDirect() ? PATIENCE_MS : SILENCE_MS;
        long silentNs = beginNs;
        while (!claim.successor().equals(fencedBy())) {
            long waitedMs = standby.elapsedMs(beginNs);
            long quietMs = Math.min(waitedMs, standby.quietMs());
            if (mode == Mode.FORCED && waitedMs >= SILENCE_MS) {
                return;
            } else if (quietMs < silenceMs) {
                silentNs = clock.nanoTime();
            } else if (mode == Mode.PLANNED) {
                throw new IOException(
                        "not promoted: the first site has not sent its last round. The fence stays, so that site stops"
                                + " once it reads it. Repeat the command, or leave out --planned to accept a loss");
            } else if (standby.isVerifiedSince(silentNs)) {
                return;
            } else if (quietMs > silenceMs + PATIENCE_MS || !standby.gap().isEmpty()) {
                requireForce(
                        "the first site is fenced, but its last rounds cannot be read (" + standby.obstacles() + ")");
            }
            if (waitedMs > TOTAL_MS_MAX) {
                requireForce("the first site is fenced, but its rounds are still arriving; repeat the command");
            }
            standby.pause(POLL_MS);
        }
    }

    private Result finish(Fence claim, boolean isFenced) throws IOException {
        synchronized (standby) {
            StandbyCopy copy = copy();
            Site site = copy.site();
            requireOwn(claim, site == null || site.id().equals(claim.site()) ? copy.fencedBy() : site.id());
            boolean isPlanned = copy.fencedBy() != null;
            var result = new Result(
                    isPlanned, isFenced, copy.timeMs(), isPlanned ? claim.history() : claim.successorHistory());
            standby.detach();
            try (copy) {
                copy.completeTransactions();
                Path pending = change.directory().data().resolve(StandbyDirectory.PENDING_FENCE);
                if (!isFenced && site != null) {
                    AtomicFile.replace(pending, claim.text());
                }
                change.directory().enter(isPlanned ? Phase.SWITCHING : Phase.FAILING_OVER);
                change.promote(copy);
            }
            return result;
        }
    }
}
