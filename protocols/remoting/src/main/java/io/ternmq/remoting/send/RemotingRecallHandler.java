package io.ternmq.remoting.send;

import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.remoting.connection.Exchange;
import io.ternmq.remoting.connection.ExchangeCallback;
import io.ternmq.remoting.connection.RemotingHandler;

/** Recalls a scheduled message. */
public final class RemotingRecallHandler implements RemotingHandler {

    @Override
    public void handle(Exchange exchange, RemotingFrame request) {
        exchange.session()
                .recall(
                        request.getRequired("topic"),
                        request.getRequired("recallHandle"),
                        new ExchangeCallback<>(exchange, uniqueKey -> {
                            exchange.begin(ResponseCode.SUCCESS, null).field("msgId", uniqueKey);
                            exchange.end();
                        }));
    }
}
