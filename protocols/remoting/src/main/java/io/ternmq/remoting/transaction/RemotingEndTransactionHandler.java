package io.ternmq.remoting.transaction;

import io.ternmq.protocol.message.SysFlag;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.remoting.connection.Exchange;
import io.ternmq.remoting.connection.ExchangeCallback;
import io.ternmq.remoting.connection.RemotingHandler;

/** Commits or rolls back a transaction. Clients usually send this one-way; a two-way request gets a response. */
public final class RemotingEndTransactionHandler implements RemotingHandler {
    private static final int UNKNOWN = 0;
    private static final String POSITION = "commitLogOffset";
    private static final String OFFSET = "tranStateTableOffset";
    private static final String GROUP = "producerGroup";

    @Override
    public void handle(Exchange exchange, RemotingFrame request) {
        int verdict = request.getInt("commitOrRollback");
        switch (verdict) {
            case UNKNOWN -> {
                if (request.getBoolean("working", false)) {
                    exchange.session()
                            .extendTransaction(
                                    request.getLong(POSITION),
                                    request.getLong(OFFSET),
                                    request.getRequired(GROUP),
                                    new ExchangeCallback<>(exchange, done -> exchange.succeed()));
                } else {
                    exchange.succeed(); // A transaction check will follow.
                }
            }
            case SysFlag.TRANSACTION_COMMIT -> end(exchange, request, true);
            case SysFlag.TRANSACTION_ROLLBACK -> end(exchange, request, false);
            default ->
                exchange.respond(
                        ResponseCode.SYSTEM_ERROR,
                        "commitOrRollback: " + verdict + " (expected: 0 unknown, 8 commit, 12 roll back)");
        }
    }

    private static void end(Exchange exchange, RemotingFrame request, boolean commit) {
        exchange.session()
                .endTransaction(
                        request.getLong(POSITION),
                        request.getLong(OFFSET),
                        request.getRequired(GROUP),
                        commit,
                        new ExchangeCallback<>(exchange, done -> exchange.succeed()));
    }
}
