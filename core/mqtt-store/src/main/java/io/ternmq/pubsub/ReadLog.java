package io.ternmq.pubsub;

import io.ternmq.broker.request.Client;
import io.ternmq.node.LocalShard;
import io.ternmq.node.ShardRequest;
import io.ternmq.node.messaging.MqttRecords;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.shard.tail.LogTail;
import io.ternmq.shard.tail.TailCursor;
import io.ternmq.shard.tail.TopicSelection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Reads the next chunk of a shard's log at its leader.
 *
 * @param behind see {@link TailCursor}
 * @param names the topics to read; empty for all topics of applications
 */
record ReadLog(long from, Map<Integer, Long> behind, Set<String> names)
        implements ShardRequest<ReadLog.LogChunk>, TopicSelection {
    /** @param end the position to resume from */
    record LogChunk(List<byte[]> records, long end, Map<Integer, Long> behind) {}

    @Override
    public void execute(LocalShard shard, Client client, Callback<LogChunk> callback) {
        client.principal().requireOperator();
        boolean isSubmitted = shard.broker()
                .readers()
                .submit(
                        client.replies(),
                        scratch -> {
                            List<byte[]> records = new ArrayList<>();
                            TailCursor end = shard.broker()
                                    .shard()
                                    .readTail(
                                            new LogTail(this),
                                            new TailCursor(from, behind),
                                            record -> records.add(copy(record)),
                                            scratch);
                            return () -> callback.onSuccess(new LogChunk(records, end.position(), end.behind()));
                        },
                        () -> callback.onUnknown("the log could not be read"));
        if (!isSubmitted) {
            throw RejectedException.busy();
        }
    }

    private static byte[] copy(MessageRecord record) {
        byte[] bytes = new byte[record.totalSize()];
        record.buffer().getBytes(record.recordIndex(), bytes);
        return bytes;
    }

    @Override
    public boolean include(String topic) {
        return (MqttRecords.isForApplications(topic) || topic.equals(Names.DEVICES_TOPIC))
                && (names.isEmpty() || names.contains(topic));
    }

    @Override
    public long version() {
        return 0;
    }
}
