package io.ternmq.admin.problem;

import io.ternmq.admin.problem.RetentionRules.OverdueBacklog;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Chooses the topics that reject sends, so that overdue backlogs never take the space of other topics. A group's retries
 * and dead letters are part of consuming, which must continue. So they block the topics that the group consumes.
 *
 * @param topicsOfGroup returns the topics that a group consumes
 * @param takesSends whether clients send to a topic that is not a group's
 */
public record TopicBlocks(Function<String, Collection<String>> topicsOfGroup, Predicate<String> takesSends) {
    /** @param bytes the space that the backlog counts for */
    public record Candidate(OverdueBacklog backlog, long bytes) {}

    /**
     * Spares the smallest backlogs, as many as fit into the allowance together.
     *
     * @return by blocked topic, the largest backlog that it feeds
     */
    public Map<String, OverdueBacklog> choose(Collection<Candidate> candidates, long allowanceBytes) {
        Map<String, OverdueBacklog> causes = new HashMap<>();
        long sumBytes = 0;
        for (Candidate each : candidates.stream()
                .sorted(Comparator.comparingLong(Candidate::bytes))
                .toList()) {
            sumBytes += each.bytes;
            if (sumBytes > allowanceBytes) {
                OverdueBacklog cause = each.backlog.blocking();
                feeders(cause.topic()).forEach(topic -> causes.put(topic, cause));
            }
        }
        return causes;
    }

    private List<String> feeders(String topic) {
        String owner = RetentionRules.owner(topic);
        return (owner == null ? List.of(topic) : topicsOfGroup.apply(owner))
                .stream()
                        .filter(each -> RetentionRules.owner(each) == null && takesSends.test(each))
                        .toList();
    }
}
