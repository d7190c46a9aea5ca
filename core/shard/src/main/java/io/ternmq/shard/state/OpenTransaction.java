package io.ternmq.shard.state;

import io.ternmq.log.index.OpenRecords;
import io.ternmq.protocol.send.ProducerTransaction;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The part of an open transaction that is in one shard. Shard thread only. */
public final class OpenTransaction {
    private final ProducerTransaction transaction;
    final Map<Integer, Partition> byQueueNo = new LinkedHashMap<>();

    /** A partition in which the transaction has messages. */
    public record Partition(String topic, int queueId, int queueNo, OpenRecords records) {
        public long firstOffset() {
            return records.firstOffset();
        }
    }

    OpenTransaction(ProducerTransaction transaction) {
        this.transaction = transaction;
    }

    public ProducerTransaction transaction() {
        return transaction;
    }

    public Collection<Partition> partitions() {
        return Collections.unmodifiableCollection(byQueueNo.values());
    }

    public @Nullable Partition partition(int queueNo) {
        return byQueueNo.get(queueNo);
    }
}
