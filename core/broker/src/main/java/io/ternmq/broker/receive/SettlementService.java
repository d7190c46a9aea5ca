package io.ternmq.broker.receive;

import io.ternmq.broker.request.Client;
import io.ternmq.broker.request.LoopCallback;
import io.ternmq.protocol.receive.ChangedLease;
import io.ternmq.protocol.receive.LeaseHandle;
import io.ternmq.protocol.receive.LeaseStatus;
import io.ternmq.protocol.receive.QueueRef;
import io.ternmq.protocol.receive.Settlement;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Outcome;
import io.ternmq.shard.lease.Leases;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Acknowledges, extends, retries, releases and dead-letters leased messages. Thread-safe. */
public final class SettlementService {
    /** A consumer that has lost the right on a topic can still release its messages, with at most this delay. */
    private static final long HARMLESS_DELAY_MS = 1_000;

    private final Leases leases;
    private final ProgressGuard guard;

    SettlementService(Leases leases, ProgressGuard guard) {
        this.leases = leases;
        this.guard = guard;
    }

    /**
     * Settles one lease, or several of one queue that were received together.
     *
     * @param callback gets {@link LeaseStatus#DONE} on success; an already acknowledged message cannot be changed
     */
    public void settle(Client client, LeaseHandle lease, Settlement settlement, Callback<ChangedLease> callback) {
        QueueRef queue = lease.queue();
        if (settlement instanceof Settlement.Released released && released.delayMs() <= HARMLESS_DELAY_MS) {
            client.principal().requireReceive(queue.group());
        } else {
            client.principal().requireReceive(queue.topic(), queue.group());
            if (ProgressGuard.applies(client.principal(), queue.group(), queue.topic())) {
                guard.beforeSettling(
                        client,
                        lease,
                        callback,
                        () -> client.submit(command(lease, settlement, client, callback), callback));
                return;
            }
        }
        client.submit(command(lease, settlement, client, callback), callback);
    }

    /**
     * Settles several leases.
     *
     * @param callback gets the results in order, once all are complete
     */
    public void settle(
            Client client, List<LeaseHandle> all, Settlement settlement, Callback<List<Settlement.Result>> callback) {
        BatchResults batchResults = new BatchResults(all.size(), callback);
        for (int i = 0; i < all.size(); i++) {
            settle(client, all.get(i), settlement, batchResults.at(i));
        }
        batchResults.countDown();
    }

    private Command command(LeaseHandle lease, Settlement settlement, Client client, Callback<ChangedLease> callback) {
        if (settlement instanceof Settlement.Extended extended) {
            return extended.keepsHandle()
                    ? leases.extend(lease, extended.invisibleMs(), changed(client, callback))
                    : leases.change(lease, extended.invisibleMs(), changed(client, callback));
        }
        if (settlement instanceof Settlement.Retried retried) {
            return leases.nack(lease, retried, changed(client, callback));
        }
        Outcome<LeaseStatus> ended = new LoopCallback<>(
                client, callback.after((LeaseStatus each) -> callback.onSuccess(new ChangedLease(each, 0))));
        if (settlement instanceof Settlement.RetriedInPlace) {
            return leases.nackInPlace(lease, ended);
        }
        if (settlement instanceof Settlement.Released released) {
            return leases.revertDelivery(lease, released.delayMs(), ended);
        }
        return settlement instanceof Settlement.DeadLettered deadLettered
                ? leases.deadLetter(lease, deadLettered.failure(), ended)
                : leases.acknowledge(lease, ended);
    }

    /**
     * Adapts the callback of a lease extension or retry. A successful result without a new pop time means that the
     * message was already acknowledged, and is reported as an unknown lease.
     */
    private static Outcome<ChangedLease> changed(Client client, Callback<ChangedLease> callback) {
        return new LoopCallback<>(
                client,
                callback.after((ChangedLease changed) -> callback.onSuccess(
                        changed.status() == LeaseStatus.DONE && changed.popTimeMs() == 0
                                ? new ChangedLease(LeaseStatus.UNKNOWN, 0)
                                : changed)));
    }

    /** Collects the results of a batch on the client's event loop. */
    private static final class BatchResults {
        private final Settlement.@Nullable Result[] settled;
        private final Callback<List<Settlement.Result>> callback;
        private int remaining;

        BatchResults(int count, Callback<List<Settlement.Result>> callback) {
            this.settled = new Settlement.Result[count];
            this.callback = callback;
            // the + 1 holds back the callback until all commands are submitted
            this.remaining = count + 1;
        }

        Callback<ChangedLease> at(int index) {
            return new Callback<>() {
                @Override
                public void onSuccess(ChangedLease changed) {
                    ended(new Settlement.Result(changed.status(), null));
                }

                @Override
                public void onRejected(RejectedException rejection) {
                    ended(new Settlement.Result(LeaseStatus.UNKNOWN, rejection));
                }

                @Override
                public void onUnknown(String detail) {
                    ended(new Settlement.Result(
                            LeaseStatus.UNKNOWN, new RejectedException(ErrorCode.OUTCOME_UNKNOWN, detail)));
                }

                private void ended(Settlement.Result one) {
                    settled[index] = one;
                    countDown();
                }
            };
        }

        void countDown() {
            remaining--;
            if (remaining == 0) {
                callback.onSuccess(List.of(settled));
            }
        }
    }
}
