package io.ternmq.node.messaging;

import io.ternmq.broker.request.Client;
import io.ternmq.broker.request.LoopCallback;
import io.ternmq.node.LocalShard;
import io.ternmq.node.ShardRequest;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.partition.PartitionMap;
import io.ternmq.protocol.request.Callback;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.DeduplicationRule;
import io.ternmq.shard.command.StateCommand;
import io.ternmq.shard.record.DeduplicationEntry;
import io.ternmq.shard.record.MessageId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Asks a shard which of a topic's ids it has stored within the deduplication window.
 *
 * @param ids two longs for each {@link MessageId}
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record FindDuplicates(String topic, byte[] ids) implements ShardRequest<FindDuplicates.Duplicates> {

    private static final int ID_BYTES = 2 * Long.BYTES;

    /**
     * @param isContended whether the shard is about to store one of the ids; the other components are then incomplete
     * @param shardCount one more than the topic's highest shard, which the metadata shard knows first
     * @param unusedShards those below that number without a partition
     */
    record Duplicates(
            boolean isContended,
            int shardCount,
            HostAddress storeHost,
            List<OriginalMessage> originals,
            List<Integer> unusedShards) {}

    /** @param index the position of the id in the request */
    record OriginalMessage(int index, int queueId, long offset, long position, long sentMs, long dueMs) {

        DeduplicationEntry toEntry(MessageId id) {
            return new DeduplicationEntry(id, queueId, offset, position, sentMs, dueMs);
        }
    }

    static FindDuplicates of(String topic, List<MessageId> ids) {
        ByteBuffer out = ByteBuffer.allocate(ids.size() * ID_BYTES);
        ids.forEach(id -> out.putLong(id.hash()).putLong(id.check()));
        return new FindDuplicates(topic, out.array());
    }

    @Override
    public void execute(LocalShard shard, Client client, Callback<Duplicates> callback) {
        client.principal().requireSend(topic);
        List<MessageId> wanted = new ArrayList<>(ids.length / ID_BYTES);
        for (ByteBuffer in = ByteBuffer.wrap(ids); in.remaining() >= ID_BYTES; ) {
            wanted.add(new MessageId(in.getLong(), in.getLong()));
        }
        HostAddress host = shard.identity().storeHost();
        // Check the reservations first. A write whose reservation has ended is ahead of the read below.
        if (BrokerServices.of(shard).duplicates.isAnyReserved(wanted)) {
            callback.onSuccess(new Duplicates(true, 0, host, List.of(), List.of()));
            return;
        }
        Callback<List<OriginalMessage>> respond = callback.after(originals -> {
            PartitionMap map = shard.broker().partitionMap(topic);
            List<Integer> unusedShards = IntStream.range(0, map.shardLimit())
                    .filter(number -> !map.hasShard(number))
                    .boxed()
                    .toList();
            callback.onSuccess(new Duplicates(false, map.shardLimit(), host, originals, unusedShards));
        });
        client.submit(
                StateCommand.read(new LoopCallback<>(client, respond), decision -> find(decision, wanted)), callback);
    }

    private List<OriginalMessage> find(Decision decision, List<MessageId> wanted) {
        List<OriginalMessage> originals = new ArrayList<>();
        Topic known = decision.state().topics().get(topic);
        for (int i = 0; known != null && i < wanted.size(); i++) {
            DeduplicationEntry first = DeduplicationRule.find(decision, known, wanted.get(i));
            if (first != null) {
                originals.add(new OriginalMessage(
                        i, first.queueId(), first.offset(), first.position(), first.sentMs(), first.dueMs()));
            }
        }
        return originals;
    }

    @Override
    public boolean isIdempotent() {
        return true;
    }
}
