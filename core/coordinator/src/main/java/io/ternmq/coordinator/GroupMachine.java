package io.ternmq.coordinator;

import io.ternmq.protocol.member.GroupState;
import java.util.List;

/**
 * The state machine of one group. It is deterministic: time and new ids come in as arguments. A method that throws a
 * {@link GroupException} has changed nothing that is stored. Not thread-safe.
 */
sealed interface GroupMachine permits ClassicGroup, IncrementalGroup {
    long NO_DEADLINE = Long.MAX_VALUE;

    GroupState state();

    List<? extends MemberState> members();

    /** Returns the number of members, including those that are about to join. */
    int size();

    /** Returns when {@link #expire} has work next, or {@link #NO_DEADLINE}. */
    long deadlineMs();

    /** Removes the members that have missed a deadline. */
    void expire(long nowMs);

    /** Takes all partitions from the members, so that they stop fetching; see {@link PausedGroups}. */
    void setWithholding(boolean withholds, long nowMs);

    /** Removes the members, and returns the outcome for each. */
    List<GroupError> leave(List<GroupRequest.MemberRef> leaving, long nowMs);

    /** Throws unless the current member may commit offsets. */
    void checkCommit(GroupRequest.AdmitCommit commit, long nowMs);

    /** Fails the requests that wait, because this instance is discarded. */
    void abort(GroupException cause);
}
