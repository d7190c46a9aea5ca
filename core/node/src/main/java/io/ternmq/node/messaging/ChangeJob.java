package io.ternmq.node.messaging;

import io.ternmq.broker.request.Client;
import io.ternmq.node.LocalShard;
import io.ternmq.node.ShardRequest;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.partition.PartitionMap;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.send.JobOutcome;
import io.ternmq.protocol.send.JobRequest;
import io.ternmq.protocol.send.ProduceCallback;
import io.ternmq.protocol.upgrade.Feature;
import io.ternmq.protocol.upgrade.FeatureLevel;
import io.ternmq.shard.catalog.Partitioner;
import io.ternmq.shard.catalog.Topic;
import java.util.Objects;

/**
 * Sends or cancels a keyed job in the shard that has its key.
 *
 * @param send has the job's one message, or none for a cancellation
 */
public record ChangeJob(Send send, JobRequest job) implements ShardRequest<JobOutcome> {
    @Override
    public void execute(LocalShard shard, Client client, Callback<JobOutcome> callback) {
        check(client.principal(), shard.broker().shard().featureLevel());
        Topic topic = shard.broker().catalog().topic(send.topic());
        PartitionMap map = topic == null ? null : topic.map();
        if (map != null && Partitioner.jobShard(map, job.key()) != shard.number()) {
            // The topic was deleted and created again, and one of the two nodes does not know that yet.
            throw new RejectedException(
                    ErrorCode.BUSY, "the partitions of the topic '" + send.topic() + "' are changing; try again");
        }
        BrokerServices services = BrokerServices.of(shard);
        if (job.isCancel()) {
            services.recalls.cancel(client, send.topic(), job, callback);
        } else {
            services.creations.send(
                    client,
                    new StoreMessages(send, send.profile().createsTopics(), 0).toRequest(job),
                    ProduceCallback.mapping(callback, stored -> Objects.requireNonNull(stored.jobOutcome())));
        }
    }

    void check(Principal sender, FeatureLevel level) {
        sender.requireSend(send.topic());
        level.require(Feature.KEYED_JOBS, "a keyed job");
        if (Names.isInternalTopic(send.topic())) {
            throw new RejectedException(
                    ErrorCode.ILLEGAL,
                    "topic: " + send.topic() + " (expected: one that is not internal, for a keyed job)");
        }
    }

    @Override
    public boolean isIdempotent() {
        return !job.requestId().isEmpty();
    }
}
