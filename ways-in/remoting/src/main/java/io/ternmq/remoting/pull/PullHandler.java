package io.ternmq.remoting.pull;

import io.ternmq.broker.member.Subscription;
import io.ternmq.broker.receive.Read;
import io.ternmq.broker.receive.Receiving;
import io.ternmq.protocol.remoting.NameCache;
import io.ternmq.protocol.remoting.PullRequest;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.remoting.access.BrokerAccess;
import io.ternmq.remoting.access.RecordBuffer;
import io.ternmq.remoting.connection.Exchange;
import io.ternmq.remoting.connection.RequestHandler;

/** Handles pull requests, which read messages by offset. */
public final class PullHandler implements RequestHandler {
    private static final int COUNT_MAX = 1_024;
    private static final int BYTES_DEFAULT = 256 * 1024;
    private static final long WAIT_MS_MAX = 60_000;

    private final Receiving receiving;
    private final NameCache names;
    private final PullSubscriptions subscriptions;

    public PullHandler(BrokerAccess access, NameCache names) {
        this.receiving = access.receiving();
        this.names = names;
        this.subscriptions = new PullSubscriptions(access.membership(), receiving);
    }

    @Override
    public void handle(Exchange exchange, RemotingFrame request) {
        PullRequest pull = PullRequest.read(request, names);
        subscriptions.find(
                exchange,
                pull,
                subscription ->
                        receiving.read(exchange.connection(), wanted(pull, subscription), new PullAnswer(exchange)));
    }

    private static Read wanted(PullRequest pull, Subscription subscription) {
        int bytes = pull.maxBytes() < 0 ? BYTES_DEFAULT : pull.maxBytes();
        return new Read(
                pull.consumerGroup(),
                pull.topic(),
                pull.queueId(),
                subscription,
                false,
                pull.queueOffset(),
                Math.max(1, Math.min(pull.maxMessages(), COUNT_MAX)),
                Math.max(1, Math.min(bytes, RecordBuffer.BYTES_MAX)),
                pull.suspends() ? Math.max(0, Math.min(pull.suspendTimeoutMs(), WAIT_MS_MAX)) : 0,
                pull.commits() ? pull.commitOffset() : Read.NOTHING_COMMITTED);
    }
}
