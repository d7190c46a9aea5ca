package io.ternmq.admin.definition;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.admin.problem.Limits;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An instance of an application that declares definitions; see {@link io.ternmq.admin.DefinitionAdmin#announce}.
 *
 * @param rank higher for a revision that was first announced later
 * @param untilMs when it counts as stopped, unless it is announced again
 */
public record RunningInstance(String revision, long rank, long untilMs) {

    private static final long LEASE_MS = 120_000;

    /** An expired instance keeps its rank for this long, so that an outage does not reorder the revisions. */
    private static final long REMEMBERED_MS = 3_600_000;

    private static final int COUNT_MAX = LimitKind.DECLARING_INSTANCES.max();

    /**
     * What an engine stores for an announcement.
     *
     * @param stored the row with the key; null if the instance stops
     * @param revisions the operation's result
     */
    public record Update(
            Set<String> removed, String key, @Nullable RunningInstance stored, List<String> revisions) {}

    /** @param rows all that share the limit, by their {@link Update#key} */
    public static Update announce(
            Map<String, RunningInstance> rows,
            String owner,
            String instance,
            @Nullable String revision,
            long nowMs,
            Limits limits) {
        String key = owner + "/" + instance;
        long rememberedMs = rows.size() < COUNT_MAX ? REMEMBERED_MS : 0;
        Set<String> removed = new HashSet<>();
        List<RunningInstance> ofOwner = new ArrayList<>();
        rows.forEach((other, row) -> {
            if (other.equals(key) ? revision == null : row.untilMs + rememberedMs <= nowMs) {
                removed.add(other);
            } else if (other.startsWith(owner + "/")) {
                ofOwner.add(row);
            }
        });
        RunningInstance before = rows.get(key);
        RunningInstance stored = null;
        if (revision != null) {
            if (before == null && rows.size() - removed.size() >= COUNT_MAX) {
                limits.hit(LimitKind.DECLARING_INSTANCES, "");
                throw new AdminException(
                        AdminException.Kind.BUSY,
                        "busy",
                        "instances that declare definitions: " + rows.size() + " (expected: fewer than " + COUNT_MAX
                                + ")");
            }
            long rank = before != null && before.revision.equals(revision)
                    ? before.rank
                    : firstRank(revision, ofOwner, nowMs);
            stored = new RunningInstance(revision, rank, nowMs + LEASE_MS);
            ofOwner.remove(before);
            ofOwner.add(stored);
        }
        return new Update(removed, key, stored, revisions(ofOwner, nowMs));
    }

    /** A restart joins its revision. A revision that no longer runs, as before a rollback, becomes the newest. */
    private static long firstRank(String revision, List<RunningInstance> known, long nowMs) {
        return known.stream()
                .filter(each -> each.untilMs > nowMs && each.revision.equals(revision))
                .mapToLong(RunningInstance::rank)
                .min()
                .orElse(1
                        + known.stream().mapToLong(RunningInstance::rank).max().orElse(0));
    }

    private static List<String> revisions(List<RunningInstance> known, long nowMs) {
        return known.stream()
                .filter(each -> each.untilMs > nowMs)
                .sorted(Comparator.comparingLong(RunningInstance::rank).thenComparing(RunningInstance::revision))
                .map(RunningInstance::revision)
                .distinct()
                .toList();
    }
}
