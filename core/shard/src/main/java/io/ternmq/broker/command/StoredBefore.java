package io.ternmq.broker.command;

import io.ternmq.broker.record.FirstSend;
import org.jspecify.annotations.Nullable;

/** A rule that may detect duplicates of already stored messages and skip them. */
public interface StoredBefore extends AppendRule {
    /** Returns the original if the i-th message was a duplicate, or null if it was stored. */
    @Nullable
    FirstSend firstOf(int i);
}
