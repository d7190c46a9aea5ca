package io.ternmq.shard.dedup;

import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.send.BatchLink;
import org.agrona.collections.LongHashSet;

/**
 * The batches that this leader has recently accepted, by the ids of their {@linkplain BatchLink links}. Forgetting one
 * is safe: its successor is rejected, and is then sent again without a predecessor. Shard thread only.
 */
final class BatchOrder {
    private static final int GENERATION_SIZE = 16_384;

    private LongHashSet newer = new LongHashSet();
    private LongHashSet older = new LongHashSet();

    /** @throws RejectedException if the batch might overtake the previous one */
    void requirePrevious(BatchLink link) {
        long previousId = link.previousId();
        if (previousId != BatchLink.NONE && !newer.contains(previousId) && !older.contains(previousId)) {
            throw new RejectedException(ErrorCode.BUSY, "the previous batch of the partition has not been stored");
        }
    }

    void accept(BatchLink link) {
        if (newer.size() == GENERATION_SIZE) {
            LongHashSet oldest = older;
            oldest.clear();
            older = newer;
            newer = oldest;
        }
        newer.add(link.id());
    }
}
