package io.ternmq.broker.core;

import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.shard.command.Outcome;

/** A no-op outcome for fire-and-forget commands. */
public final class IgnoredOutcome<T> implements Outcome<T> {
    @Override
    public void onCommitted(T result) {}

    @Override
    public void onRejected(ErrorCode errorCode, String detail) {}
}
