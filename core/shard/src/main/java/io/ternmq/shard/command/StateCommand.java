package io.ternmq.shard.command;

import io.ternmq.protocol.request.RejectedException;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A command that reads or changes state through a function and completes with its result. See {@link StateCommands}.
 */
public final class StateCommand<T> extends OutcomeCommand<T> {
    private final Function<Decision, T> rule;
    private final boolean writes;
    private @Nullable T result;

    /** Returns a read-only command, which also runs on a read-only shard. The rule must not append anything. */
    public static <T> Command read(Outcome<T> outcome, Function<Decision, T> rule) {
        return new StateCommand<>(false, rule, outcome);
    }

    /**
     * Returns a command that may change state. To reject it, the rule throws {@link RejectedException}, which discards
     * the rule's appends.
     */
    public static <T> Command write(Outcome<T> outcome, Function<Decision, T> rule) {
        return new StateCommand<>(true, rule, outcome);
    }

    private StateCommand(boolean writes, Function<Decision, T> rule, Outcome<T> outcome) {
        super(outcome);
        this.writes = writes;
        this.rule = rule;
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
    protected T result() {
        return Objects.requireNonNull(result, "committed before it was decided");
    }
}
