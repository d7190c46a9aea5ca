package io.ternmq.backup.standby;

import io.ternmq.admin.BackupAdmin.Site;
import io.ternmq.admin.HealthProblem;
import io.ternmq.backup.BackupWriter;
import io.ternmq.backup.Fence;
import io.ternmq.backup.SiteTiming;
import java.io.IOException;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether and how a standby becomes a site. It checks first, then delivers a fence, and waits for the first
 * site's last round. If that comes, the switch is planned: nothing is lost, and the history continues. Otherwise a new
 * history begins. Not thread-safe.
 */
public final class Promotion {
    /** A site that is asked directly counts as lost if it does not respond within this time. */
    private static final long RESPONSE_MS_MAX = 3_000;
    /** The wait for a store, or for a site that is known or required to run. It covers an election. */
    private static final long PATIENCE_MS = 20_000;
    /** The limit of a phase in which rounds keep coming. */
    private static final long PHASE_MS_MAX = 120_000;
    /** Some stores let two simultaneous conditional writes succeed, so a fence is read again after this time. */
    private static final long CONFIRM_AFTER_MS = 2_000;

    private static final long RETRY_MS = 500;
    private static final String NO_SITE = "none";

    private final Mode mode;
    private final Readiness readiness;
    private final SiteFollower follower;
    private final Feed feed;
    private final FeedWorkers workers;
    private final Standby.Surroundings surroundings;
    private final long completeMsBefore;

    private StandbyPhase phase = StandbyPhase.CHECKING;
    private long phaseNs;
    private @Nullable Fence claim;
    private @Nullable CompletableFuture<Fence> delivery;
    private long deliveryNs;

    public enum Mode {
        /** Fails instead of losing anything. */
        PLANNED,
        /** Loses at most what a lost site has not passed on. */
        NORMAL,
        /** Promotes whatever the standby has, even without a fence, or in place of another standby. */
        FORCED
    }

    /**
     * @param isPlanned whether the standby had the first site's whole log
     * @param isFenced false if another site may still accept sends
     * @param dataTimeMs the log time of the newest entry
     */
    public record Result(boolean isPlanned, boolean isFenced, long dataTimeMs, String history) {}

    /** @param pendingFence what the promoted server must still deliver; null for nothing */
    record Decision(Result result, @Nullable Fence pendingFence) {
        boolean isPlanned() {
            return result.isPlanned;
        }
    }

    Promotion(Mode mode, Readiness readiness, FeedWorkers workers, Standby.Surroundings surroundings) {
        this.mode = mode;
        this.readiness = readiness;
        this.follower = readiness.follower();
        this.feed = readiness.feed();
        this.workers = workers;
        this.surroundings = surroundings;
        this.completeMsBefore = follower.progress().completeMs();
        this.phaseNs = follower.surveyNow();
    }

    StandbyPhase phase() {
        return phase;
    }

    /**
     * Returns null until the copy may be promoted.
     *
     * @throws IOException with the reason for an operator, if it may not
     */
    @Nullable
    Decision step() throws IOException {
        StandbyCopy copy = readiness.copy().open();
        if (copy == null) {
            throw new IOException("the standby has no data yet; see 'tern standby status'");
        }
        if (claim == null) {
            return isChecked(copy) ? beginFencing(copy) : null;
        } else if (claim.successor().equals(copy.fencedBy())) {
            return decide(copy, claim, true);
        }
        return phase == StandbyPhase.DRAINING ? drain() : deliver(copy, claim);
    }

    private boolean isChecked(StandbyCopy copy) throws IOException {
        surroundings
                .servable()
                .accept(readiness.copy().directory().copy(), copy.logs().get(0).catalog());
        CopyProgress progress = follower.progress();
        boolean hasLastRound = readiness.isFencedByThis() && copy.fencedBy() != null;
        if (!hasLastRound) {
            if (follower.gap().isEmpty() && !progress.isVerifiedSince(phaseNs) && !isSourceUnreadable()) {
                return false;
            }
            requireForce(readiness.obstacle());
        }
        readiness.copy().checkKey(new byte[0]);
        requireForce(readiness.copy().lacksKey() ? Readiness.LACKS_KEY : "");
        if (!readiness.isFencedByThis()) { // afterwards, a site that only delivers is better than none
            requireForce(readiness.fullDisk().map(HealthProblem::detail).orElse(""));
        }
        if (mode == Mode.PLANNED && progress.completeMs() == completeMsBefore && !readiness.isFencedByThis()) {
            if (progress.isSilent() || elapsedMs(phaseNs) > PATIENCE_MS) {
                throw new IOException("not promoted, and nothing has changed: the first site writes no rounds. If it is"
                        + " lost, leave out --planned");
            }
            return false;
        }
        return true;
    }

    /** Returns false while a read may still succeed, and true if the promotion continues without one. */
    private boolean isSourceUnreadable() throws IOException {
        long quietMs =
                Math.min(elapsedMs(phaseNs), elapsedMs(follower.progress().heardNs()));
        Exception failure = follower.failure();
        if (mode != Mode.PLANNED && feed.isDirect() && isLost(failure, quietMs)) {
            return true;
        }
        boolean isHopeless = mode == Mode.FORCED || (failure != null && !feed.isDirect());
        if (quietMs <= (isHopeless ? SiteTiming.SILENCE_MS : PATIENCE_MS) && elapsedMs(phaseNs) <= PHASE_MS_MAX) {
            return false;
        }
        requireForce("the standby cannot read the last rounds from " + feed.location() + " (" + reason(failure) + ")");
        return true;
    }

    private boolean isLost(@Nullable Exception failure, long quietMs) {
        return failure == null ? quietMs > RESPONSE_MS_MAX : feed.meansLostSite(failure);
    }

    private static String reason(@Nullable Exception failure) {
        return failure == null ? "it responds too slowly" : BackupWriter.reason(failure);
    }

    private @Nullable Decision beginFencing(StandbyCopy copy) throws IOException {
        Site site = copy.site();
        claim = readiness.copy().directory().claim(site == null ? NO_SITE : site.id(), copy.history(), null);
        if (site == null) {
            requireForce("the first site writes no continuous backup, and cannot be fenced");
            return decide(copy, claim, false);
        }
        enter(StandbyPhase.FENCING);
        return null;
    }

    private void enter(StandbyPhase next) {
        phase = next;
        phaseNs = surroundings.nanoClock().nanoTime();
        deliveryNs = phaseNs;
        delivery = null;
    }

    private @Nullable Decision deliver(StandbyCopy copy, Fence fence) throws IOException {
        Exception failure = null;
        if (delivery == null) {
            delivery = workers.start(() -> feed.fence(fence));
            deliveryNs = surroundings.nanoClock().nanoTime();
            return null;
        } else if (delivery.isDone() && !delivery.isCompletedExceptionally()) {
            return onDelivered(copy, fence, delivery.join());
        } else if (delivery.isDone()) {
            failure = failureOf(delivery);
            delivery = elapsedMs(deliveryNs) < RETRY_MS ? delivery : null;
        }
        long quietMs =
                Math.min(elapsedMs(phaseNs), elapsedMs(follower.progress().heardNs()));
        boolean isHeard = elapsedMs(follower.progress().heardNs()) < RESPONSE_MS_MAX && follower.failure() == null;
        if (mode != Mode.PLANNED && feed.isDirect() && !isHeard && isLost(failure, quietMs)) {
            requireForce(readiness.obstacle());
            requireForce(readiness.senior(surroundings.clock().time()));
        } else if (elapsedMs(phaseNs) > (mode == Mode.FORCED ? SiteTiming.SILENCE_MS : PATIENCE_MS)) {
            requireForce("the fence may or may not have reached " + feed.location() + " (" + reason(failure)
                    + "). Repeat the command");
        } else {
            return null;
        }
        return decide(copy, fence, false);
    }

    private static @Nullable Exception failureOf(CompletableFuture<Fence> done) {
        try {
            var _ = FeedWorkers.resultOf(done);
            return null;
        } catch (IOException | RuntimeException e) {
            return e;
        }
    }

    private @Nullable Decision onDelivered(StandbyCopy copy, Fence fence, Fence winner) throws IOException {
        if (winner.successor().equals(fence.successor())) {
            if (phase == StandbyPhase.CONFIRMING) {
                return decide(copy, fence, true);
            }
            enter(StandbyPhase.DRAINING);
            return null;
        }
        requireForce("another standby has already replaced the first site, and this one will follow it");
        if (feed.isDirect()) { // the winner's address is unknown
            return new Decision(new Result(false, false, copy.timeMs(), fence.successorHistory()), null);
        }
        claim = readiness.copy().directory().claim(winner.successor(), copy.history(), winner);
        enter(StandbyPhase.FENCING);
        return null;
    }

    private @Nullable Decision drain() throws IOException {
        CopyProgress progress = follower.progress();
        long waitedMs = elapsedMs(phaseNs);
        boolean isSilent = progress.isSilent()
                && progress.isVerifiedSince(phaseNs + TimeUnit.MILLISECONDS.toNanos(CONFIRM_AFTER_MS));
        boolean isQuiet = Math.min(waitedMs, elapsedMs(progress.heardNs())) > PATIENCE_MS;
        if (mode == Mode.FORCED ? isSilent || waitedMs > 2 * SiteTiming.SILENCE_MS : mode == Mode.NORMAL && isSilent) {
            enter(StandbyPhase.CONFIRMING);
        } else if (mode != Mode.FORCED && !follower.gap().isEmpty()) {
            throw unfinished(follower.gap() + ". If that site runs, it takes a backup now");
        } else if (isQuiet || waitedMs > PHASE_MS_MAX) {
            throw unfinished("its last round has not come from " + feed.location()
                    + (follower.failure() == null ? "" : " (" + reason(follower.failure()) + ")"));
        }
        return null;
    }

    private IOException unfinished(String problem) {
        return new IOException("not promoted: the first site is fenced, but " + problem + ". Repeat the command, which"
                + " loses nothing while that site runs. " + dataTime() + "; to promote that, "
                + (mode == Mode.PLANNED ? "leave out --planned" : "pass --force"));
    }

    /** @param problem empty for none */
    private void requireForce(String problem) throws IOException {
        if (!problem.isEmpty() && mode != Mode.FORCED) {
            throw new IOException("not promoted"
                    + (claim == null && !readiness.isFencedByThis() ? ", and nothing has changed: " : ": ") + problem
                    + ". " + dataTime() + "; to promote that anyway, pass --force");
        }
    }

    private String dataTime() {
        return "The standby has the data until "
                + Instant.ofEpochMilli(readiness.copy().timeMs());
    }

    private Decision decide(StandbyCopy copy, Fence fence, boolean isFenced) {
        boolean isPlanned = fence.successor().equals(copy.fencedBy());
        return new Decision(
                new Result(isPlanned, isFenced, copy.timeMs(), isPlanned ? fence.history() : fence.successorHistory()),
                isFenced || fence.site().equals(NO_SITE) ? null : fence);
    }

    private long elapsedMs(long sinceNs) {
        return TimeUnit.NANOSECONDS.toMillis(surroundings.nanoClock().nanoTime() - sinceNs);
    }
}
