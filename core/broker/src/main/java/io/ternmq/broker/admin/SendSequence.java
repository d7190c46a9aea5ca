package io.ternmq.broker.admin;

import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.shard.command.AppendRule;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.EncodedMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Sends of the server that are in flight together, and so share commits. The shard stores each only if it has stored all
 * earlier ones, so what is stored alongside a message may build on theirs. One admin thread owns it.
 */
final class SendSequence {
    private static final int BODY_BYTES_MAX = 1 << 20;

    private final List<Send> sends = new ArrayList<>();
    private long bodyBytes;

    /** Only the shard thread uses it. */
    private int storedCount;

    private record Send(
            InternalProducer producer, ResendRequest request, CompletableFuture<InternalProducer.Accepted> accepted) {}

    boolean isEmpty() {
        return sends.isEmpty();
    }

    /** Returns whether another send is worth starting. */
    boolean hasCapacity() {
        return bodyBytes < BODY_BYTES_MAX
                && (isEmpty() || !sends.get(sends.size() - 1).accepted.isCompletedExceptionally());
    }

    void start(InternalProducer producer, ResendRequest request) {
        ResendRequest inTurn = request.with(new InTurn(sends.size(), request.alongside()));
        sends.add(new Send(producer, request, producer.start(inTurn.toProduceRequest())));
        bodyBytes += request.body().length;
    }

    /**
     * Waits until the messages are in their partitions, and reports each in turn. It may stop early, because the shard
     * rejects all messages after one that it was too busy for, or that had to be routed again.
     *
     * @throws RejectedException for the first message that was not reported
     */
    void await(Runnable onSent) {
        var all = CompletableFuture.allOf(sends.stream().map(Send::accepted).toArray(CompletableFuture<?>[]::new));
        var _ = ShardAccess.awaitChange(all.handle((done, failure) -> true));
        for (Send send : sends) {
            InternalProducer.Accepted accepted;
            try {
                accepted = ShardAccess.awaitChange(send.accepted);
            } catch (RejectedException rejection) {
                if (rejection.errorCode() == ErrorCode.BUSY && !send.equals(sends.get(0))) {
                    return; // the earlier ones may have filled the mailbox
                }
                if (rejection.errorCode() != ErrorCode.STALE_ROUTE) {
                    throw rejection;
                }
                var unusedReceipt = send.producer.send(send.request);
                onSent.run();
                return;
            }
            var unusedPlace = ShardAccess.awaitChange(send.producer.arrival(accepted.stored()));
            onSent.run();
        }
    }

    private final class InTurn implements AppendRule {
        private final int index;
        private final AppendRule alongside;

        InTurn(int index, AppendRule alongside) {
            this.index = index;
            this.alongside = alongside;
        }

        @Override
        public boolean admits(Command command, Decision decision) {
            if (storedCount != index) {
                command.reject(ErrorCode.BUSY, "an earlier message of the same request was not stored");
                return false;
            }
            return alongside.admits(command, decision);
        }

        @Override
        public void appended(EncodedMessage message, Decision decision) {
            alongside.appended(message, decision);
            storedCount++;
        }
    }
}
