package io.ternmq.node.messaging;

import io.ternmq.protocol.send.StoredMessages;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of a send that another shard stored. It has partitions, offsets and the recall handle, but neither records nor log
 * positions.
 */
record ForwardedSend(List<Sent.Receipt> receipts) implements StoredMessages {
    @Override
    public int count() {
        return receipts.size();
    }

    @Override
    public long offset(int i) {
        return receipts.get(i).offset();
    }

    @Override
    public int queueId(int i) {
        return receipts.get(i).queueId();
    }

    @Override
    public boolean isDuplicate(int i) {
        return receipts.get(i).isDuplicate();
    }

    @Override
    public @Nullable String recallHandle(String brokerName) {
        return receipts.get(0).recallHandle();
    }
}
