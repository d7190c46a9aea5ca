package io.ternmq.shard.command;

import io.ternmq.protocol.request.ErrorCode;

/** A command that reports to an {@link Outcome}. */
public abstract class OutcomeCommand<T> extends Command {
    private final Outcome<T> outcome;

    protected OutcomeCommand(Outcome<T> outcome) {
        this.outcome = outcome;
    }

    /** Called once the command is committed. */
    protected abstract T result();

    @Override
    protected final void onCommitted() {
        outcome.onCommitted(result());
    }

    @Override
    protected final void onRejected(ErrorCode reason, String detail) {
        outcome.onRejected(reason, detail);
    }

    @Override
    protected final void onUnknown(String detail) {
        outcome.onUnknown(detail);
    }
}
