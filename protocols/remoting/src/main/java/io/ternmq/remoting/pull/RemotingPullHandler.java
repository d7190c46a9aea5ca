package io.ternmq.remoting.pull;

import io.ternmq.broker.member.TopicSubscription;
import io.ternmq.broker.receive.ConsumeService;
import io.ternmq.broker.receive.OffsetReadRequest;
import io.ternmq.protocol.remoting.NameCache;
import io.ternmq.protocol.remoting.PullRequest;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.remoting.connection.Exchange;
import io.ternmq.remoting.connection.RemotingHandler;
import io.ternmq.remoting.context.RecordBuffer;
import io.ternmq.remoting.context.RemotingContext;

/** Handles pull requests, which read messages by offset. */
public final class RemotingPullHandler implements RemotingHandler {
    private static final int COUNT_MAX = 1_024;
    private static final int BYTES_DEFAULT = 256 * 1024;
    private static final long WAIT_MS_MAX = 60_000;

    private final ConsumeService consumeService;
    private final NameCache names;
    private final PullSubscriptions subscriptions;

    public RemotingPullHandler(RemotingContext context, NameCache names) {
        this.consumeService = context.receiving();
        this.names = names;
        this.subscriptions = new PullSubscriptions(context.membership(), consumeService);
    }

    @Override
    public void handle(Exchange exchange, RemotingFrame request) {
        PullRequest pull = PullRequest.read(request, names);
        subscriptions.find(
                exchange,
                pull,
                topicSubscription -> consumeService.read(
                        exchange.connection(),
                        toBrokerRequest(pull, topicSubscription),
                        new PullResponseBuilder(exchange)));
    }

    private static OffsetReadRequest toBrokerRequest(PullRequest pull, TopicSubscription topicSubscription) {
        int bytes = pull.maxBytes() < 0 ? BYTES_DEFAULT : pull.maxBytes();
        return new OffsetReadRequest(
                pull.consumerGroup(),
                pull.topic(),
                pull.queueId(),
                topicSubscription,
                false,
                pull.queueOffset(),
                Math.max(1, Math.min(pull.maxMessages(), COUNT_MAX)),
                Math.max(1, Math.min(bytes, RecordBuffer.BYTES_MAX)),
                pull.suspends() ? Math.max(0, Math.min(pull.suspendTimeoutMs(), WAIT_MS_MAX)) : 0,
                pull.commits() ? pull.commitOffset() : OffsetReadRequest.NOTHING_COMMITTED);
    }
}
