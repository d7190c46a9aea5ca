package io.ternmq.backup.standby;

import io.ternmq.admin.BackupAdmin.Site;
import io.ternmq.admin.HealthProblem;
import io.ternmq.admin.problem.ProblemKind;
import io.ternmq.backup.Fence;
import io.ternmq.node.admin.local.StandbyLevel;
import io.ternmq.shard.ShardLog;
import java.util.Collection;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What would fail a promotion, as far as the standby has seen. The status and the promotion both ask here, so they
 * agree. Not thread-safe.
 */
record Readiness(CurrentCopy copy, SiteFollower follower, Feed feed) {
    static final String LACKS_KEY = "the standby lacks the first site's access.key; copy it into the data directory";

    private static final long MIB = 1024 * 1024;

    /** What each shard of a starting server preallocates for its log and its indexes, before it accepts a send. */
    private static final long START_BYTES = 16 * MIB;

    /** Returns what only a forced promotion overcomes, apart from the key and the disk; empty for nothing. */
    String obstacle() {
        StandbyCopy current = copy.peek();
        String later = follower.source().laterHistory();
        String history = follower.source().history();
        if (current != null
                && !history.isEmpty()
                && !history.equals(current.history().name())) {
            return "another site has replaced the first one, and writes the history " + history
                    + ". This standby seeds itself from that site";
        } else if (!follower.gap().isEmpty()) {
            return follower.gap() + " (a running first site closes the gap with a backup, as 'tern backup' does)";
        } else if (current == null || follower.phase() != StandbyPhase.FOLLOWING) {
            return "";
        } else if (current.site() == null) {
            return "the first site writes no continuous backup, and cannot be fenced";
        } else if (!successor().isEmpty() && !isFencedByThis()) {
            return "the first site is fenced, because another standby has replaced it. This one follows that site once"
                    + " it has written to its backup";
        } else if (follower.source().laterMs() > follower.progress().completeMs()) {
            return "a restored or copied site has begun the history " + later + ". To follow it, set standby.history="
                    + later;
        }
        return "";
    }

    /** Returns the problem if the promoted site would reject every send for lack of space. */
    Optional<HealthProblem> fullDisk() {
        StandbyCopy current = copy.peek();
        if (current == null) {
            return Optional.empty();
        }
        return current.logs().stream()
                .map(ShardLog::log)
                .flatMap(log -> {
                    long freeBytes = log.diskSpace().usableBytes();
                    long neededBytes = log.reservedBytes() + current.logs().size() * START_BYTES;
                    return freeBytes >= neededBytes
                            ? Stream.empty()
                            : Stream.of(ProblemKind.DISK_FULL.at(
                                    "",
                                    "the standby's disk has " + freeBytes / MIB
                                            + " MiB free, so it could accept no send (expected: at least "
                                            + Math.ceilDiv(neededBytes, MIB)
                                            + " MiB; free some space, or enlarge the disk)"));
                })
                .findFirst();
    }

    /** Returns the site that has fenced the copy's; empty for none. */
    private String successor() {
        StandbyCopy current = copy.peek();
        Site site = current == null ? null : current.site();
        Fence fence = follower.source().fence();
        if (current != null && current.fencedBy() != null) {
            return Objects.requireNonNull(current.fencedBy());
        }
        return site != null && fence != null && fence.site().equals(site.id()) ? fence.successor() : "";
    }

    /** Returns whether an earlier promotion of this standby has fenced the first site. */
    boolean isFencedByThis() {
        return !successor().isEmpty() && successor().equals(copy.directory().claimedSuccessor());
    }

    /**
     * Returns why this standby must leave a lost site to another; empty if it need not. Without a store, only the site
     * decides between standbys. So the one that it registered first has that right, and every later one has that
     * registration in its copy.
     */
    String senior(long nowMs) {
        StandbyCopy current = copy.peek();
        if (!feed.isDirect() || current == null) {
            return "";
        }
        String name = SiteFeed.destination(copy.directory().id());
        Collection<StandbyLevel> all =
                current.logs().get(0).table().all(StandbyLevel.TYPE).values();
        StandbyLevel own = all.stream()
                .filter(standby -> standby.destination().equals(name) && !standby.isExpired(nowMs))
                .findFirst()
                .orElse(null);
        if (own == null) {
            return "the first site has not registered this standby in the last " + StandbyLevel.SILENT_DAYS_MAX
                    + " days, so another may have taken its place";
        }
        return all.stream()
                .filter(other -> !other.equals(own) && !other.isExpired(current.timeMs()))
                .filter(other -> other.sinceMs() <= own.sinceMs() || !SiteFeed.isDestination(other.destination()))
                .map(other -> "the first site has another standby (" + other.destination()
                        + "), which comes first, and may have been promoted")
                .findFirst()
                .orElse("");
    }
}
