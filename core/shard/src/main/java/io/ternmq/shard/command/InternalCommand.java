package io.ternmq.shard.command;

import io.ternmq.protocol.request.ErrorCode;
import java.util.function.Consumer;

/** A command that the shard issues itself and that needs no response. */
public final class InternalCommand extends Command {
    private final Consumer<Decision> rule;

    /** @param rule the command's logic; must not reject */
    public InternalCommand(Consumer<Decision> rule) {
        this.rule = rule;
    }

    @Override
    public void decide(Decision decision) {
        rule.accept(decision);
    }

    @Override
    protected void onCommitted() {}

    @Override
    protected void onRejected(ErrorCode reason, String detail) {}
}
