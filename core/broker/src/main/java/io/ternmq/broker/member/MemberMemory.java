package io.ternmq.broker.member;

import io.ternmq.protocol.member.TopicSubscription;
import java.util.Collection;

/**
 * Memory limits and size estimates for group members. An unusually heavy consumer, with a hundred topics of fifty tags
 * each, needs 300 KB.
 *
 * @param connectionBytesMax the limit per connection
 * @param allBytesMax the limit for all connections; a group's subscriptions count once, however many members it has
 */
public record MemberMemory(long connectionBytesMax, long allBytesMax) {
    private static final long MIB = 1024 * 1024;
    private static final int SHARE_OF_HEAP = 8;
    private static final int MEMBER_BYTES = 512;

    /** Limits derived from the maximum heap size. */
    public static final MemberMemory DEFAULT =
            new MemberMemory(2 * MIB, Math.max(16 * MIB, Runtime.getRuntime().maxMemory() / SHARE_OF_HEAP));

    static int ofMembership(String clientId, String group) {
        return MEMBER_BYTES + Character.BYTES * (clientId.length() + group.length());
    }

    static long of(Collection<TopicSubscription> subscriptions) {
        return subscriptions.stream().mapToLong(TopicSubscription::heldBytes).sum();
    }
}
