package io.ternmq.remoting.send;

import io.ternmq.broker.send.RecallService;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.remoting.connection.Exchange;
import io.ternmq.remoting.connection.ExchangeCallback;
import io.ternmq.remoting.connection.RemotingHandler;
import io.ternmq.remoting.context.RemotingContext;

/** Recalls a scheduled message. */
public final class RemotingRecallHandler implements RemotingHandler {
    private final RecallService recallService;

    public RemotingRecallHandler(RemotingContext context) {
        this.recallService =
                new RecallService(context.broker(), context.identity().brokerName());
    }

    @Override
    public void handle(Exchange exchange, RemotingFrame request) {
        recallService.recall(
                exchange.connection(),
                request.getRequired("topic"),
                request.getRequired("recallHandle"),
                new ExchangeCallback<>(exchange, uniqueKey -> {
                    exchange.begin(ResponseCode.SUCCESS, null).field("msgId", uniqueKey);
                    exchange.end();
                }));
    }
}
