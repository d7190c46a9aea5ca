package io.ternmq.shard.lease;

import java.util.function.IntPredicate;

/** Tests the tag hashes of a lease request's messages. A message that fails counts as acknowledged for the group. */
@FunctionalInterface
public interface LeaseFilter extends IntPredicate {

    /** Returns the name under which the requester has {@linkplain Declined declined} messages. */
    default String expression() {
        return "";
    }

    /** Returns whether other members have another filter, and so may receive what the requester cannot. */
    default boolean differsInGroup() {
        return false;
    }
}
