package io.ternmq.node.messaging;

import io.ternmq.broker.request.Client;
import io.ternmq.node.LocalShard;
import io.ternmq.node.ShardRequest;
import io.ternmq.protocol.limit.MemoryLimit;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.MessageRecordLayout;
import io.ternmq.protocol.receive.LeasedMessageSink;
import io.ternmq.protocol.receive.ReceiveCollector;
import io.ternmq.protocol.receive.ReceiveOutcome;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.shard.Shard;
import io.ternmq.shard.command.FormerPosition;
import io.ternmq.shard.command.Outcome;
import io.ternmq.shard.lease.Leases;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Leases messages of one shard and copies them.
 *
 * @param queueId null for any queue
 */
record LeaseMessages(
        LeaseQuery query, long waitMs, @Nullable Integer queueId) implements ShardRequest<Received> {
    @Override
    public void execute(LocalShard shard, Client client, Callback<Received> callback) {
        Receive receive = query.admit(shard, client, waitMs).queueId(queueId == null ? Receive.ANY_QUEUE : queueId);
        BrokerServices.of(shard).receive(client, receive, new Copier(shard, client.memory(), callback));
    }

    @Override
    public boolean needsDelivery(Received result) {
        return !result.deliveries().isEmpty();
    }

    @Override
    public Received withoutMessages(Received result) {
        return new Received(List.of(), List.of());
    }

    @Override
    public void onUndelivered(LocalShard shard, Client client, Received result) {
        Leases leases = shard.broker().shard().leases();
        for (Delivery delivery : result.deliveries()) {
            // if the shard is too busy to release the lease, the lease simply expires
            var _ = client.submit(leases.revertDelivery(delivery.lease().handle(), 0, Outcome.ignored()));
        }
    }

    private final class Copier implements ReceiveCollector {
        private final LocalShard shard;
        private final MemoryLimit.Share memory;
        private final Callback<Received> callback;
        private List<Delivery> deliveries = new ArrayList<>();
        private long popTimeMs;
        private long bytes;

        Copier(LocalShard shard, MemoryLimit.Share memory, Callback<Received> callback) {
            this.shard = shard;
            this.memory = memory;
            this.callback = callback;
        }

        @Override
        public void setPopTime(long newPopTimeMs) {
            popTimeMs = newPopTimeMs;
        }

        @Override
        public LeasedMessageSink begin(int bytesExpected, boolean onEventLoop) {
            discard();
            return this::copy;
        }

        private LeasedMessageSink.Result copy(MessageRecord record, LeasedMessageSink.Entry entry) {
            if (deliveries.isEmpty() ? !memory.hasCapacity() : bytes + entry.length() > query.profile().leaseBytesMax) {
                return LeasedMessageSink.Result.FULL;
            }
            memory.hold(entry.length());
            bytes += entry.length();
            byte[] copy = new byte[entry.length()];
            record.buffer().getBytes(entry.index(), copy);
            if (FormerPosition.isCommitted(record)) {
                // The offset id must survive a move, and only this shard knows where the message was committed.
                Shard stored = shard.broker().shard();
                long origin = FormerPosition.origin(
                        stored.reader(), stored.queues(), entry.from().queueNo(), record);
                ByteBuffer.wrap(copy).putLong(MessageRecordLayout.PHYSICAL_OFFSET, origin);
            }
            LeaseId lease = new LeaseId(
                    shard.number(), query.group(), entry.topic(), entry.queueId(), entry.offset(), popTimeMs);
            deliveries.add(new Delivery(lease, popTimeMs + query.leaseMs(), entry.reconsumeTimes() + 1, copy));
            return LeasedMessageSink.Result.TAKEN;
        }

        @Override
        public long bytes() {
            return bytes;
        }

        @Override
        public void discard() {
            deliveries = new ArrayList<>();
            memory.release(bytes);
            bytes = 0;
        }

        @Override
        public void onSuccess(ReceiveOutcome outcome) {
            if (outcome.kind() == ReceiveOutcome.Kind.TOO_MANY_WAIT) {
                callback.onRejected(RejectedException.busy());
                return;
            }
            try {
                callback.onSuccess(new Received(deliveries, List.of()));
            } finally {
                discard();
            }
        }

        @Override
        public void onRejected(RejectedException rejection) {
            callback.onRejected(rejection);
        }

        @Override
        public void onUnknown(String detail) {
            // Report a rejection rather than an unknown outcome, because the failed receive has released its leases.
            callback.onRejected(new RejectedException(ErrorCode.FAILED, detail));
        }
    }
}
