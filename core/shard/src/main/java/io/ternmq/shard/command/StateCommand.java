package io.ternmq.shard.command;

import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A command that reads or changes state through a function and completes with its result. See {@link StateCommands}.
 */
public final class StateCommand<T> extends Command {
    private final Function<Decision, T> rule;
    private final boolean writes;
    private final Outcome<T> outcome;
    private @Nullable T result;

    /** The rule rejects by throwing {@link RejectedException}, which discards its appends. */
    public StateCommand(boolean writes, Function<Decision, T> rule, Outcome<T> outcome) {
        this.writes = writes;
        this.rule = rule;
        this.outcome = outcome;
    }

    @Override
    public boolean isChange() {
        return writes;
    }

    @Override
    public void decide(Decision decision) {
        if (writes && !decision.admitsChange(this)) {
            return;
        }
        result = rule.apply(decision);
    }

    @Override
    protected void onCommitted() {
        if (result == null) {
            throw new IllegalStateException("committed before it was decided");
        }
        outcome.onCommitted(result);
    }

    @Override
    protected void onRejected(ErrorCode reason, String detail) {
        outcome.onRejected(reason, detail);
    }

    @Override
    protected void onUnknown(String detail) {
        outcome.onUnknown(detail);
    }
}
