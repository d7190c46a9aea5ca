package io.ternmq.remoting.transaction;

import io.ternmq.protocol.message.SysFlag;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.remoting.connection.Exchange;
import io.ternmq.remoting.connection.ExchangeCallback;
import io.ternmq.remoting.connection.RemotingHandler;
import io.ternmq.shard.transaction.TransactionEnd;
import io.ternmq.shard.transaction.TransactionEnd.Verdict;

/** Commits or rolls back a transaction. Clients usually send this one-way; a two-way request gets a response. */
public final class RemotingEndTransactionHandler implements RemotingHandler {
    private static final int UNKNOWN = 0;

    @Override
    public void handle(Exchange exchange, RemotingFrame request) {
        int verdict = request.getInt("commitOrRollback");
        switch (verdict) {
            case UNKNOWN -> {
                if (request.getBoolean("working", false)) {
                    end(exchange, request, Verdict.WORKING);
                } else {
                    exchange.succeed(); // A transaction check will follow.
                }
            }
            case SysFlag.TRANSACTION_COMMIT -> end(exchange, request, Verdict.COMMIT);
            case SysFlag.TRANSACTION_ROLLBACK -> end(exchange, request, Verdict.ROLL_BACK);
            default ->
                exchange.respond(
                        ResponseCode.SYSTEM_ERROR,
                        "commitOrRollback: " + verdict + " (expected: 0 unknown, 8 commit, 12 roll back)");
        }
    }

    private static void end(Exchange exchange, RemotingFrame request, Verdict verdict) {
        TransactionEnd end = new TransactionEnd(
                request.getLong("commitLogOffset"),
                request.getLong("tranStateTableOffset"),
                request.getRequired("producerGroup"),
                verdict);
        exchange.session().endTransaction(end, new ExchangeCallback<>(exchange, done -> exchange.succeed()));
    }
}
