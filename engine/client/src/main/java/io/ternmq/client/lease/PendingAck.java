package io.ternmq.client.lease;

import io.ternmq.engine.GroupMember.AckListener;
import org.jspecify.annotations.Nullable;

/**
 * A message's acknowledgement, linked to the earlier ones of the same request.
 *
 * @param count the length of the chain
 */
record PendingAck(
        PopHandle handle,
        long offset,
        AckListener listener,
        @Nullable PendingAck previous,
        int count) {
    PendingAck(PopHandle handle, long offset, AckListener listener) {
        this(handle, offset, listener, null, 1);
    }
}
