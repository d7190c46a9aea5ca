package io.ternmq.coordinator;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The computation of an incremental group's target assignment, from a snapshot of its members. Any thread may run it.
 *
 * @param version counts the group's changes that call for a new assignment
 */
record AssignmentTask(long version, List<IncrementalMember> members, AssignableTopics topics) {
    /** The subscriptions and partitions of a task that costs less than handing it to another thread and back. */
    private static final int SMALL_SIZE_MAX = 512;

    /** @param targets by {@linkplain #placeOf place} */
    record Result(long version, Assignor assignor, Map<String, Set<AssignedPartition>> targets) {}

    /** Names a member so that a static member's successor has the same name. */
    static String placeOf(IncrementalMember member) {
        String instanceId = member.identity().instanceId();
        return instanceId == null ? "member " + member.identity().id() : "instance " + instanceId;
    }

    /** Returns whether the shard thread may compute this itself. The check is as quick as such a task. */
    boolean isSmall() {
        long size = members.stream()
                .mapToLong(member -> 1L
                        + member.wish().topics().size()
                        + member.wish().matches().size())
                .sum();
        return size <= SMALL_SIZE_MAX && size + partitionCount() <= SMALL_SIZE_MAX;
    }

    private long partitionCount() {
        return members.stream()
                .flatMap(member -> member.wish().allTopics().stream())
                .distinct()
                .mapToLong(topics::partitionCount)
                .sum();
    }

    Result compute() {
        // Static members are ordered by instance id, so that their ranges survive a restart.
        List<IncrementalMember> ordered = members.stream()
                .sorted(Comparator.comparing(member -> Objects.requireNonNullElse(
                        member.identity().instanceId(), member.identity().id())))
                .toList();
        Assignor assignor = electAssignor();
        List<Set<AssignedPartition>> targets = assignor.assign(
                ordered.stream()
                        .map(member -> new Assignor.Candidate(member.wish().allTopics(), member.target()))
                        .toList(),
                topics);
        Map<String, Set<AssignedPartition>> byPlace = new HashMap<>();
        for (int i = 0; i < ordered.size(); i++) {
            // An unchanged target stays the same instance, which the shard thread compares at no cost.
            Set<AssignedPartition> before = ordered.get(i).target();
            byPlace.put(placeOf(ordered.get(i)), before.equals(targets.get(i)) ? before : targets.get(i));
        }
        return new Result(version, assignor, byPlace);
    }

    private Assignor electAssignor() {
        Map<String, Long> votes = members.stream()
                .map(member -> member.wish().assignor())
                .filter(label -> !label.isEmpty())
                .collect(Collectors.groupingBy(label -> label, TreeMap::new, Collectors.counting()));
        return votes.entrySet().stream()
                .max(Map.Entry.comparingByValue())
                .map(most -> Assignor.named(most.getKey()))
                .orElse(Assignor.UNIFORM);
    }
}
