package io.ternmq.remoting.send;

import io.ternmq.broker.send.Sending;
import io.ternmq.protocol.remoting.NameCache;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.remoting.access.BrokerAccess;
import io.ternmq.remoting.access.BrokerIdentity;
import io.ternmq.remoting.connection.Exchange;
import io.ternmq.remoting.connection.RequestHandler;

/** Handles send requests. */
public final class SendHandler implements RequestHandler {
    private final Sending sending;
    private final PreparingProducers producers;
    private final RequestDraft draft;
    private final MessageIds ids;
    private final String brokerName;

    public SendHandler(BrokerAccess access, NameCache names) {
        BrokerIdentity identity = access.identity();
        this.sending = access.sending();
        this.producers = new PreparingProducers(access.membership());
        this.draft = new RequestDraft(names);
        this.ids = new MessageIds(identity.storeHost());
        this.brokerName = identity.brokerName();
    }

    @Override
    public void handle(Exchange exchange, RemotingFrame request) {
        draft.read(request);
        if (draft.isTransactional()) {
            producers.prepared(exchange.connection(), request, draft.producerGroup());
        }
        sending.send(exchange.connection(), draft, new StoredAnswer(exchange, ids, brokerName));
    }
}
