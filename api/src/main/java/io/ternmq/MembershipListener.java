package io.ternmq;

import java.util.List;

/** Receives the membership changes of a consumer group. */
@FunctionalInterface
public interface MembershipListener {

    /**
     * Called when members join or leave, or partitions are reassigned.
     *
     * @param members the sorted instance names of all members
     * @param assigned this member's partitions; empty if messages are leased individually
     */
    void changed(List<String> members, List<Partition> assigned);
}
