package io.ternmq.node.messaging;

import io.ternmq.broker.request.Client;
import io.ternmq.node.LocalShard;
import io.ternmq.node.ShardRequest;
import io.ternmq.protocol.receive.ChangedLease;
import io.ternmq.protocol.receive.LeaseStatus;
import io.ternmq.protocol.receive.Settlement;
import io.ternmq.protocol.request.Callback;
import org.jspecify.annotations.Nullable;

/** @param member the consumer whose group membership is renewed for one minute; may be null */
record SettleLease(
        LeaseId lease, Settlement settlement, @Nullable PollingMember member) implements ShardRequest<ChangedLease> {
    @Override
    public void execute(LocalShard shard, Client client, Callback<ChangedLease> callback) {
        BrokerServices.of(shard)
                .consume
                .settlements()
                .settle(client, lease.handle(), settlement, callback.after(changed -> {
                    if (member != null && changed.status() == LeaseStatus.DONE) {
                        member.seen(shard, lease.group(), lease.topic(), 0);
                    }
                    callback.onSuccess(changed);
                }));
    }

    /**
     * Only these can be retried safely. Any other operation invalidates the lease handle, so a retry would fail as
     * stale.
     */
    @Override
    public boolean isIdempotent() {
        return settlement instanceof Settlement.Acknowledged
                || (settlement instanceof Settlement.Extended extended && extended.keepsHandle());
    }
}
