package io.ternmq.broker.traffic;

import io.ternmq.admin.problem.LimitKind;
import io.ternmq.admin.problem.Limits;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.access.Quotas;
import io.ternmq.protocol.access.UserQuota;
import io.ternmq.protocol.limit.Throttle;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The rate limits that apply to one consumer.
 *
 * @param group the limit of the whole group
 * @param client the limit of the member's connection
 * @param user looks up the quota of the consumer's user, which may change while a request waits; null if it has none
 */
public record ConsumeLimiter(
        Throttle group, Throttle client, @Nullable Supplier<@Nullable UserQuota> user) {
    /** The maximum throttling delay of a request that does not long poll. */
    public static final long DELAY_MS_MAX = 5_000;

    public static final ConsumeLimiter UNLIMITED = new ConsumeLimiter(Throttle.UNLIMITED, Throttle.UNLIMITED, null);

    public ConsumeLimiter with(Quotas quotas, Principal consumer) {
        return quotas.of(consumer) == null ? this : new ConsumeLimiter(group, client, () -> quotas.of(consumer));
    }

    private @Nullable UserQuota quota() {
        return user == null ? null : user.get();
    }

    public boolean isUnlimited() {
        return group == Throttle.UNLIMITED && client == Throttle.UNLIMITED && user == null;
    }

    /**
     * Returns the delay before the next attempt; 0 if the request may proceed.
     *
     * @param limits counts a delay by the group's rates; the user's quota counts its own
     */
    public long delayMs(long nowMs, Limits limits, String groupName) {
        UserQuota quota = quota();
        long userMs = quota == null ? 0 : quota.deliveryWaitMs();
        if (userMs > 0) {
            return Math.min(userMs, Throttle.TURN_MS_MAX);
        }
        long clientMs = client.delayMs(nowMs);
        long delayMs = clientMs > 0 ? clientMs : group.delayMs(nowMs);
        if (delayMs > 0) {
            limits.hit(LimitKind.GROUP_RATE, groupName);
        }
        return delayMs;
    }

    /** Returns the number of messages allowed now, at least 1. */
    public int messagesMax(int wanted, long nowMs) {
        return (int) Math.max(1, Math.min(wanted, Math.min(group.messages(nowMs), client.messages(nowMs))));
    }

    /** Returns the number of bytes allowed now, at least 1. */
    public int bytesMax(int wanted, long nowMs) {
        UserQuota quota = quota();
        long allowed = quota == null ? wanted : Math.min(wanted, quota.deliveryBytesMax());
        return (int) Math.max(1, Math.min(allowed, Math.min(group.bytes(nowMs), client.bytes(nowMs))));
    }

    public void charge(long messages, long bytes, long nowMs) {
        group.charge(messages, bytes, nowMs);
        client.charge(messages, bytes, nowMs);
        UserQuota quota = quota();
        if (quota != null) {
            quota.onDelivered(bytes);
        }
    }
}
