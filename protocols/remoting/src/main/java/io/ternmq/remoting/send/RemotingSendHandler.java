package io.ternmq.remoting.send;

import io.ternmq.protocol.remoting.NameCache;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.SendRequest;
import io.ternmq.remoting.connection.Exchange;
import io.ternmq.remoting.connection.RemotingHandler;
import io.ternmq.remoting.context.RemotingContext;

/** Handles send requests. */
public final class RemotingSendHandler implements RemotingHandler {

    private final TransactionalProducerRegistrar producers;
    private final RemotingProduceRequest produceRequest;
    private final MessageIdWriter ids;
    private final String brokerName;

    public RemotingSendHandler(RemotingContext context, NameCache names) {
        this.producers = new TransactionalProducerRegistrar(context.members());
        this.produceRequest = new RemotingProduceRequest(names);
        this.ids = new MessageIdWriter(context.storeHost());
        this.brokerName = context.brokerName();
    }

    @Override
    public void handle(Exchange exchange, RemotingFrame request) {
        produceRequest.read(request);
        if (produceRequest.isHalfMessage()) {
            producers.prepared(exchange.connection(), request, produceRequest.producerGroup());
        }
        boolean listsIds =
                request.code() != RequestCode.SEND_BATCH_MESSAGE || request.get(SendRequest.WITHOUT_IDS) == null;
        exchange.messaging()
                .send(
                        exchange.connection(),
                        exchange.shard(),
                        produceRequest,
                        new SendResponder(exchange, ids, brokerName, listsIds));
    }
}
