package io.ternmq.remoting.pull;

import io.ternmq.node.messaging.GroupMembers;
import io.ternmq.node.messaging.Profile;
import io.ternmq.node.messaging.Read;
import io.ternmq.protocol.batch.BatchCompression;
import io.ternmq.protocol.member.TopicSubscription;
import io.ternmq.protocol.message.RecordBatchLayout;
import io.ternmq.protocol.partition.EpochHistory;
import io.ternmq.protocol.remoting.NameCache;
import io.ternmq.protocol.remoting.PullRedirect;
import io.ternmq.protocol.remoting.PullRequest;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.remoting.connection.Exchange;
import io.ternmq.remoting.connection.PulledPositions;
import io.ternmq.remoting.connection.RemotingHandler;
import io.ternmq.remoting.connection.StaleOffsets;
import java.util.function.IntConsumer;

/** Handles pull requests, which read messages by offset. */
public final class RemotingPullHandler implements RemotingHandler {
    private static final int BYTES_DEFAULT = 256 * 1024;

    private final NameCache names;
    private final PullSubscriptions subscriptions;

    public RemotingPullHandler(GroupMembers members, NameCache names) {
        this.names = names;
        this.subscriptions = new PullSubscriptions(members);
    }

    @Override
    public void handle(Exchange exchange, RemotingFrame request) {
        PullRequest pull = PullRequest.read(request, names);
        // Before the lookup, which would otherwise report a forbidden topic as not subscribed.
        exchange.connection().principal().requireReceive(pull.topic(), pull.consumerGroup());
        boolean isOwnClient = "true".equals(request.get(RecordBatchLayout.FIELD));
        var queue = new PulledPositions.Queue(pull.consumerGroup(), pull.topic(), pull.queueId());
        int epoch = isOwnClient
                ? request.getInt(EpochHistory.FIELD, EpochHistory.NO_EPOCH)
                : exchange.connection().pulledPositions().epochOfPull(queue, pull.queueOffset());
        int codecs = isOwnClient ? request.getInt(BatchCompression.FIELD, 0) : 0;
        String zone = request.get(PullRedirect.ZONE);
        IntConsumer read = validIn -> subscriptions.find(
                exchange,
                pull,
                subscription -> exchange.messaging()
                        .read(
                                exchange.connection(),
                                exchange.shard(),
                                toRead(pull, subscription).epoch(validIn),
                                new PullResponseBuilder(
                                        exchange, queue, pull.queueOffset(), isOwnClient, codecs, zone)));
        if (isOwnClient || epoch != EpochHistory.NO_EPOCH) {
            read.accept(epoch);
        } else {
            StaleOffsets.findEpoch(exchange, queue, pull.queueOffset(), read);
        }
    }

    private static Read toRead(PullRequest pull, TopicSubscription subscription) {
        Read read = new Read(Profile.REMOTING, pull.consumerGroup(), subscription, pull.queueId(), pull.queueOffset())
                .count(pull.maxMessages())
                .bytes(pull.maxBytes() < 0 ? BYTES_DEFAULT : pull.maxBytes())
                .waitMs(pull.suspends() ? pull.suspendTimeoutMs() : 0);
        return pull.commits() ? read.commit(pull.commitOffset()) : read;
    }
}
