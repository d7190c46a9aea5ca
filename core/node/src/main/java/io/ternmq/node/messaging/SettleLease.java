package io.ternmq.node.messaging;

import io.ternmq.broker.request.Client;
import io.ternmq.node.LocalShard;
import io.ternmq.node.ShardRequest;
import io.ternmq.protocol.receive.ChangedLease;
import io.ternmq.protocol.receive.LeaseStatus;
import io.ternmq.protocol.receive.Settlement;
import io.ternmq.protocol.request.Callback;
import org.jspecify.annotations.Nullable;

/** @param member the consumer to list as a member of the lease's group for another minute; may be null */
record SettleLease(
        LeaseId lease, Settlement settlement, @Nullable PollingMember member) implements ShardRequest<ChangedLease> {
    @Override
    public void execute(LocalShard shard, Client client, Callback<ChangedLease> callback) {
        ShardMessaging.of(shard).session(client).settle(lease.handle(), settlement, callback.after(changed -> {
            if (member != null && changed.status() == LeaseStatus.DONE) {
                member.seen(shard, lease.group(), 0);
            }
            callback.onSuccess(changed);
        }));
    }

    /**
     * Only an acknowledgement can be repeated safely. Any other settlement invalidates the lease, so repeating it
     * would be reported as too late.
     */
    @Override
    public boolean isIdempotent() {
        return settlement instanceof Settlement.Acknowledged;
    }
}
