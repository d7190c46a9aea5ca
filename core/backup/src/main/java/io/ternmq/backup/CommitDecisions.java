package io.ternmq.backup;

import io.ternmq.protocol.send.TransactionalId;
import io.ternmq.shard.ShardLog;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What the restored shard 0 has decided about Kafka's transactions.
 *
 * @param endPosition of its log
 * @param committing by producer id, the committed transactions that may still be open in other shards
 * @param hasProducers whether it knows any transactional id
 */
public record CommitDecisions(long endPosition, Map<Long, TransactionalId.Open> committing, boolean hasProducers) {
    static final CommitDecisions NONE = new CommitDecisions(0, Map.of(), false);

    public static CommitDecisions of(ShardLog metadata) {
        Map<Long, TransactionalId.Open> committing = new HashMap<>();
        var ids = metadata.table().all(TransactionalId.STORED).values();
        for (TransactionalId id : ids) {
            if (id.phase() == TransactionalId.Phase.PREPARE_COMMIT) {
                TransactionalId.Open open = id.requireOpen();
                committing.put(open.transaction().producerId(), open);
            }
        }
        return new CommitDecisions(metadata.log().endPosition(), committing, !ids.isEmpty());
    }

    /** @param number null for any transaction of the producer */
    boolean isCommitting(long producerId, @Nullable Long number) {
        TransactionalId.Open open = committing.get(producerId);
        return open != null && (number == null || open.transaction().number() == number);
    }

    long decisionPosition(long committingProducerId) {
        return Objects.requireNonNull(committing.get(committingProducerId)).decisionPosition();
    }
}
