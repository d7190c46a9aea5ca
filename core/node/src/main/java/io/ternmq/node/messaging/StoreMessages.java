package io.ternmq.node.messaging;

import io.ternmq.broker.request.Client;
import io.ternmq.node.LocalShard;
import io.ternmq.node.ShardRequest;
import io.ternmq.protocol.message.MessageFields;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.send.JobRequest;
import io.ternmq.protocol.send.ProduceCallback;
import io.ternmq.protocol.send.ProduceRequest;
import org.jspecify.annotations.Nullable;

/**
 * @param mayCreate whether a missing topic is auto-created, if the server allows that
 * @param routeSize see {@link ProduceRequest#routeSize}
 */
record StoreMessages(Send send, boolean mayCreate, int routeSize) implements ShardRequest<Sent> {
    @Override
    public void execute(LocalShard shard, Client client, Callback<Sent> callback) {
        String broker = shard.identity().brokerName();
        ProduceCallback sent = ProduceCallback.mapping(callback, stored -> Sent.of(broker, stored));
        BrokerServices.of(shard).creations.send(client, new Cursor(null), sent);
    }

    ProduceRequest toRequest(JobRequest job) {
        return new Cursor(job);
    }

    /** A replicated shard deduplicates retries by message id. Redriven messages are never deduplicated. */
    @Override
    public boolean isIdempotent() {
        return send.messages().stream()
                .allMatch(message -> message.properties().containsKey(PropertyNames.UNIQUE_KEY)
                        && !message.properties().containsKey(PropertyNames.REDRIVEN_FROM));
    }

    private final class Cursor implements ProduceRequest {
        private final @Nullable JobRequest job;
        private int next;

        Cursor(@Nullable JobRequest job) {
            this.job = job;
        }

        @Override
        public @Nullable JobRequest job() {
            return job;
        }

        @Override
        public String topic() {
            return send.topic();
        }

        @Override
        public int queueId() {
            return send.queueId();
        }

        @Override
        public boolean requiresQueue() {
            return send.queueId() != Send.ANY_QUEUE;
        }

        @Override
        public int routeSize() {
            return routeSize;
        }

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
        public @Nullable String template() {
            return mayCreate ? Names.TEMPLATE_TOPIC : null;
        }

        @Override
        public int templateQueues() {
            return Profile.NEW_TOPIC_PARTITIONS;
        }

        @Override
        public boolean enforcesMessageType() {
            return send.profile().enforcesMessageType();
        }

        @Override
        public ProduceRequest retain() {
            return new Cursor(job);
        }
    }
}
