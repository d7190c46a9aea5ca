package io.ternmq.remoting.send;

import io.ternmq.broker.send.Recalls;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.remoting.access.BrokerAccess;
import io.ternmq.remoting.connection.Exchange;
import io.ternmq.remoting.connection.ExchangeAnswer;
import io.ternmq.remoting.connection.RequestHandler;

/** Recalls a scheduled message. */
public final class RecallHandler implements RequestHandler {
    private final Recalls recalls;

    public RecallHandler(BrokerAccess access) {
        this.recalls = new Recalls(access.broker(), access.identity().brokerName());
    }

    @Override
    public void handle(Exchange exchange, RemotingFrame request) {
        recalls.recall(
                exchange.connection(),
                request.getRequired("topic"),
                request.getRequired("recallHandle"),
                new ExchangeAnswer<>(exchange, uniqueKey -> {
                    exchange.begin(ResponseCode.SUCCESS, null).field("msgId", uniqueKey);
                    exchange.end();
                }));
    }
}
