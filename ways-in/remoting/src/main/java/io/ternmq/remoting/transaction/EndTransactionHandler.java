package io.ternmq.remoting.transaction;

import io.ternmq.broker.send.Sending;
import io.ternmq.broker.transaction.TransactionEnd;
import io.ternmq.broker.transaction.TransactionEnd.Verdict;
import io.ternmq.protocol.message.SysFlag;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.remoting.access.BrokerAccess;
import io.ternmq.remoting.connection.Exchange;
import io.ternmq.remoting.connection.ExchangeAnswer;
import io.ternmq.remoting.connection.RequestHandler;

/** Commits or rolls back a transaction. Clients usually send this one-way; a two-way request gets a response. */
public final class EndTransactionHandler implements RequestHandler {
    private static final int UNKNOWN = 0;

    private final Sending sending;

    public EndTransactionHandler(BrokerAccess access) {
        this.sending = access.sending();
    }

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
                exchange.answer(
                        ResponseCode.SYSTEM_ERROR,
                        "commitOrRollback: " + verdict + " (expected: 0 unknown, 8 commit, 12 roll back)");
        }
    }

    private void end(Exchange exchange, RemotingFrame request, Verdict verdict) {
        TransactionEnd end = new TransactionEnd(
                request.getLong("commitLogOffset"),
                request.getLong("tranStateTableOffset"),
                request.getRequired("producerGroup"),
                verdict);
        sending.decide(exchange.connection(), end, new ExchangeAnswer<>(exchange, done -> exchange.succeed()));
    }
}
