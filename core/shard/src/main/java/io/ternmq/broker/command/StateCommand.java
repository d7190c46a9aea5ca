package io.ternmq.broker.command;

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

    /** The rule rejects by throwing {@link RefusedException}, which discards its appends. */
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
    protected void committed() {
        if (result == null) {
            throw new IllegalStateException("committed before it was decided");
        }
        outcome.committed(result);
    }

    @Override
    protected void refused(Refusal reason, String detail) {
        outcome.refused(reason, detail);
    }

    @Override
    protected void unknown(String detail) {
        outcome.unknown(detail);
    }
}
