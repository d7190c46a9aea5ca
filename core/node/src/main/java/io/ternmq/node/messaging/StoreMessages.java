package io.ternmq.node.messaging;

import io.ternmq.broker.request.Client;
import io.ternmq.node.LocalShard;
import io.ternmq.node.ShardRequest;
import io.ternmq.protocol.message.MessageFields;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.partition.PartitionMap;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.send.AutoCreation;
import io.ternmq.protocol.send.JobRequest;
import io.ternmq.protocol.send.MessageSource;
import io.ternmq.protocol.send.ProduceCallback;
import io.ternmq.protocol.send.ProduceRequest;
import io.ternmq.protocol.send.SendTarget;
import io.ternmq.protocol.send.StoreOptions;
import io.ternmq.shard.catalog.Partitioner;
import io.ternmq.shard.catalog.Topic;

/**
 * @param mayCreate whether a missing topic is auto-created, if the server allows that
 * @param routeSize see {@link SendTarget#routeSize}
 */
public record StoreMessages(Send send, boolean mayCreate, int routeSize) implements ShardRequest<Sent> {
    @Override
    public void execute(LocalShard shard, Client client, Callback<Sent> callback) {
        JobRequest job = send.options().job();
        Topic topic = job == null ? null : shard.broker().catalog().topic(send.topic());
        PartitionMap map = topic == null ? null : topic.map();
        if (job != null && map != null && Partitioner.jobShard(map, job.key()) != shard.number()) {
            // The topic was deleted and created again, and one of the two nodes does not know that yet.
            throw new RejectedException(
                    ErrorCode.BUSY, "the partitions of the topic '" + send.topic() + "' are changing; try again");
        }
        String broker = shard.identity().brokerName();
        ProduceCallback sent = ProduceCallback.mapping(callback, stored -> Sent.of(broker, stored));
        StoreOptions options = send.profile().storeOptions().with(send.options());
        BrokerServices.of(shard).creations.send(client, new ProduceRequest(new Cursor(), target(), options), sent);
    }

    private SendTarget target() {
        AutoCreation creation = mayCreate && !send.options().isCancel() ? Profile.NEW_TOPIC : null;
        return send.queueId() == Send.ANY_QUEUE
                ? new SendTarget.AnyQueue(send.topic(), creation, routeSize)
                : new SendTarget.ExactQueue(send.topic(), creation, send.queueId());
    }

    /** A replicated shard deduplicates retries by message id. Redriven messages are never deduplicated. */
    @Override
    public boolean isIdempotent() {
        JobRequest job = send.options().job();
        if (job != null) {
            return !job.requestId().isEmpty();
        }
        return send.messages().stream()
                .allMatch(message -> message.properties().containsKey(PropertyNames.UNIQUE_KEY)
                        && !message.properties().containsKey(PropertyNames.REDRIVEN_FROM)
                        && !message.properties().containsKey(PropertyNames.RESCHEDULED));
    }

    private final class Cursor implements MessageSource {
        private int next;

        @Override
        public int count() {
            return send.messages().size();
        }

        @Override
        public long contentBytes() {
            return send.messages().stream()
                    .mapToLong(message -> message.body().length)
                    .sum();
        }

        @Override
        public void next(MessageFields fields) {
            send.messages().get(next++).copyTo(fields);
        }

        @Override
        public MessageSource retain() {
            return new Cursor();
        }
    }
}
