package io.ternmq.remoting.send;

import io.ternmq.protocol.remoting.NameCache;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.SendRequest;
import io.ternmq.protocol.send.ProduceRequest;
import io.ternmq.remoting.connection.Exchange;
import io.ternmq.remoting.connection.RemotingHandler;
import io.ternmq.remoting.context.RemotingContext;

/** Handles send requests. */
public final class RemotingSendHandler implements RemotingHandler {

    private final TransactionalProducerRegistrar producers;
    private final RemotingSendReader reader;
    private final MessageIdWriter ids;
    private final String brokerName;

    public RemotingSendHandler(RemotingContext context, NameCache names) {
        this.producers = new TransactionalProducerRegistrar(context.members());
        this.reader = new RemotingSendReader(names);
        this.ids = new MessageIdWriter(context.storeHost());
        this.brokerName = context.brokerName();
    }

    @Override
    public void handle(Exchange exchange, RemotingFrame request) {
        ProduceRequest produceRequest = reader.read(request);
        if (reader.isHalfMessage()) {
            producers.prepared(
                    exchange.connection(), request, produceRequest.options().producerGroup());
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
