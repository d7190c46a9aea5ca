package io.ternmq.broker.access;

import io.ternmq.broker.command.Outcome;
import io.ternmq.broker.command.Refusal;

/** A no-op outcome for fire-and-forget commands. */
public final class Ignored<T> implements Outcome<T> {
    @Override
    public void committed(T result) {}

    @Override
    public void refused(Refusal refusal, String detail) {}
}
