package io.ternmq.node.messaging;

import io.ternmq.broker.receive.ConsumeService;
import io.ternmq.broker.request.Client;
import io.ternmq.node.LocalShard;
import io.ternmq.node.ShardRequest;
import io.ternmq.protocol.request.Callback;
import io.ternmq.shard.command.AwaitMessages;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Waits until any of one shard's partitions has a message at or after its offset, or until the time is up. */
record AwaitPartitions(String group, List<Fetch.Position> positions, long waitMs, boolean readsUncommitted)
        implements ShardRequest<Boolean> {

    /** How long a wait lasts if it leaves out partitions of a paused group. */
    private static final long PAUSE_CHECK_MS = 200;

    @Override
    public void execute(LocalShard shard, Client client, Callback<Boolean> callback) {
        ConsumeService consume = BrokerServices.of(shard).consume;
        Map<Integer, Long> offsets = new HashMap<>();
        boolean hasPaused = false;
        for (Fetch.Position position : positions) {
            int queueNo = consume.check(client, group, position.topic(), position.queueId())
                    .queueNo(position.queueId());
            if (consume.pausedMembers().includes(client, position.topic(), position.queueId())) {
                hasPaused = true;
            } else {
                offsets.merge(queueNo, position.offset(), Math::min);
            }
        }
        long cappedMs = hasPaused ? Math.min(waitMs, PAUSE_CHECK_MS) : waitMs;
        if (offsets.isEmpty()) {
            client.later(cappedMs, () -> callback.onSuccess(true));
            return;
        }
        List<AwaitMessages.Unread> queues = new ArrayList<>(offsets.size());
        offsets.forEach((queueNo, offset) -> queues.add(new AwaitMessages.Unread(queueNo, offset)));
        consume.awaitAny(client, queues, readsUncommitted, cappedMs, callback);
    }
}
