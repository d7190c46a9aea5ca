package io.ternmq.client.transaction;

import io.ternmq.OutcomeUnknownException;
import io.ternmq.SendReceipt;
import io.ternmq.TransactionChecker.Decision;
import io.ternmq.client.route.RouteCache;
import io.ternmq.client.send.PreparedMessage;
import io.ternmq.client.wire.Call;
import io.ternmq.client.wire.ServerConnection;
import io.ternmq.client.wire.WireErrors;
import io.ternmq.engine.HalfMessageHandle;
import io.ternmq.protocol.message.SysFlag;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.ResponseCode;
import java.util.concurrent.CompletableFuture;

/** Sends commits and rollbacks of half messages to brokers. Thread-safe. */
public final class EndTransactionClient {

    private final RouteCache routes;
    private final long timeoutMs;
    private final Runnable onUndecided;

    /** @param onUndecided runs if a commit or rollback fails, which leaves the transaction to a check */
    public EndTransactionClient(RouteCache routes, long timeoutMs, Runnable onUndecided) {
        this.onUndecided = onUndecided;
        this.routes = routes;
        this.timeoutMs = timeoutMs;
    }

    public HalfMessageHandle halfMessage(PreparedMessage prepared) {
        return new HalfMessageHandle() {
            @Override
            public SendReceipt receipt() {
                return prepared.receipt();
            }

            @Override
            public CompletableFuture<Void> end(Decision decision) {
                return EndTransactionClient.this.decide(prepared, decision).whenComplete((ended, failure) -> {
                    if (failure != null) {
                        onUndecided.run();
                    }
                });
            }
        };
    }

    @SuppressWarnings("NullAway") // null is the only value of Void
    private CompletableFuture<Void> decide(PreparedMessage prepared, Decision decision) {
        SendReceipt receipt = prepared.receipt();
        String what = "end a transaction of " + receipt.partition();
        ServerConnection broker = routes.connection(receipt.partition().broker());
        return end(
                        new Call(RequestCode.END_TRANSACTION, what, timeoutMs),
                        new HalfMessageRef(
                                prepared.producerGroup(),
                                receipt.partition().topic(),
                                prepared.position(),
                                receipt.offset(),
                                receipt.id(),
                                prepared.transactionId()),
                        decision)
                .field("fromTransactionCheck", false)
                .notIdempotent()
                .to(broker, response -> switch (response.code()) {
                    case ResponseCode.SUCCESS -> null;
                    case ResponseCode.SYSTEM_ERROR ->
                        throw new OutcomeUnknownException(
                                "cannot " + what + ": the server no longer knows it, " + response.remark());
                    default -> throw WireErrors.rejected(what, response);
                });
    }

    /** Responds to a transaction check. The broker repeats the check if the response is lost. */
    CompletableFuture<Void> respondToCheck(ServerConnection broker, HalfMessageRef ref, Decision decision) {
        return end(new Call(RequestCode.END_TRANSACTION, "respond to a transaction check", timeoutMs), ref, decision)
                .field("fromTransactionCheck", true)
                .expect(broker);
    }

    /**
     * Responds that the transaction is still running. A TernMQ broker does not count this check towards its limit of
     * checks. A RocketMQ broker treats the response as an unknown outcome.
     */
    CompletableFuture<Void> respondInProgress(ServerConnection broker, HalfMessageRef ref) {
        return end(
                        new Call(RequestCode.END_TRANSACTION, "respond to a transaction check", timeoutMs),
                        ref,
                        Decision.UNKNOWN)
                .field("fromTransactionCheck", true)
                .field("working", true)
                .expect(broker);
    }

    private static Call end(Call call, HalfMessageRef ref, Decision decision) {
        return call.field("producerGroup", ref.producerGroup())
                .field("topic", ref.topic())
                .field("tranStateTableOffset", ref.offset())
                .field("commitLogOffset", ref.position())
                .field("commitOrRollback", verdict(decision))
                .field("msgId", ref.id())
                .field("transactionId", ref.transactionId());
    }

    private static int verdict(Decision decision) {
        return switch (decision) {
            case COMMIT -> SysFlag.TRANSACTION_COMMIT;
            case ROLLBACK -> SysFlag.TRANSACTION_ROLLBACK;
            case UNKNOWN -> 0;
        };
    }
}
