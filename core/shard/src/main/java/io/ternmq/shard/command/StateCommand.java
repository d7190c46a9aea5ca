package io.ternmq.shard.command;

import io.ternmq.protocol.request.RejectedException;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A command that reads or changes state through a function and completes with its result. See {@link StateCommands}.
 */
public final class StateCommand<T> extends OutcomeCommand<T> {
    private Function<Decision, T> rule;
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
    public static <T> StateCommand<T> write(Outcome<T> outcome, Function<Decision, T> rule) {
        return new StateCommand<>(true, rule, outcome);
    }

    private StateCommand(boolean writes, Function<Decision, T> rule, Outcome<T> outcome) {
        super(outcome);
        this.writes = writes;
        this.rule = rule;
    }

    /**
     * Adds steps around the rule, and returns this command. Call it before the command is submitted.
     *
     * @param before runs first, and returns the step that runs last. Either may reject the command.
     */
    Command surroundedBy(Function<Decision, Runnable> before) {
        Function<Decision, T> inner = rule;
        rule = decision -> {
            Runnable after = before.apply(decision);
            T value = inner.apply(decision);
            after.run();
            return value;
        };
        return this;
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
