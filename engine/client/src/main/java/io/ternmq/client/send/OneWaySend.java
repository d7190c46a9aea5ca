package io.ternmq.client.send;

import io.ternmq.SendReceipt;
import io.ternmq.TernMQException;
import io.ternmq.protocol.remoting.RemotingFrame;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A send without a response. */
final class OneWaySend extends PendingSend {

    private static final Logger LOG = LoggerFactory.getLogger(OneWaySend.class);

    OneWaySend(SendContext context, WireMessage encoded) {
        super(context, encoded);
    }

    @Override
    protected boolean isOneWay() {
        return true;
    }

    @Override
    void onStored(SendReceipt receipt, RemotingFrame response) {
        // Nobody waits for the result of a one-way send.
    }

    @Override
    void onFailure(TernMQException failure) {
        LOG.debug("Dropped a one-way message", failure);
    }
}
