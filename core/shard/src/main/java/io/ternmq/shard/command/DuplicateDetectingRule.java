package io.ternmq.shard.command;

import io.ternmq.protocol.send.OtherBroker;
import io.ternmq.shard.record.DeduplicationEntry;
import org.jspecify.annotations.Nullable;

/** A rule that may detect duplicates of already stored messages and skip them. */
public interface DuplicateDetectingRule extends AppendRule {
    /** Returns the original if the i-th message was a duplicate, or null if it was stored. */
    @Nullable
    DeduplicationEntry originalOf(int i);

    /** Returns the shard of the i-th message's original, or null unless another shard has it. */
    default @Nullable OtherBroker otherBrokerOf(int i) {
        return null;
    }
}
