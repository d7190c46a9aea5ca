package io.ternmq;

import java.util.List;

/**
 * Assigns partitions to the members of a group. Each member computes the assignment independently, so the strategy
 * must be deterministic.
 *
 * @see AllocationStrategies
 */
@FunctionalInterface
public interface AllocationStrategy {

    /**
     * Computes the assignment of one member.
     *
     * @param member the member to compute it for
     * @param members all members, sorted
     * @param partitions all partitions of one topic, sorted
     * @return the partitions assigned to the member
     */
    List<Partition> allocate(String member, List<String> members, List<Partition> partitions);
}
