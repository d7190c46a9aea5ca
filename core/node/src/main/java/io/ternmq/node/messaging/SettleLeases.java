package io.ternmq.node.messaging;

import io.ternmq.broker.request.Client;
import io.ternmq.node.LocalShard;
import io.ternmq.node.ShardRequest;
import io.ternmq.protocol.receive.ChangedLease;
import io.ternmq.protocol.receive.LeaseHandle;
import io.ternmq.protocol.receive.Settlement;
import io.ternmq.protocol.request.Callback;
import java.util.List;

/** Settles messages of one partition that were leased together. */
record SettleLeases(LeaseId lease, List<LeasedRange> ranges, Settlement settlement)
        implements ShardRequest<ChangedLease> {
    @Override
    public void execute(LocalShard shard, Client client, Callback<ChangedLease> callback) {
        long[] offsets = new long[ranges.stream().mapToInt(LeasedRange::count).sum()];
        int next = 0;
        for (LeasedRange range : ranges) {
            for (int i = 0; i < range.count(); i++) {
                offsets[next++] = range.first() + i;
            }
        }
        LeaseHandle handle = LeaseHandle.of(lease.group(), lease.topic(), lease.queueId(), lease.popTimeMs(), offsets);
        BrokerServices.of(shard).consume.settlements().settle(client, handle, settlement, callback);
    }

    /** As for {@link SettleLease}. */
    @Override
    public boolean isIdempotent() {
        return settlement instanceof Settlement.Acknowledged;
    }
}
