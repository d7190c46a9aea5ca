package io.ternmq.shard.timer;

import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;

/** Advances the timing wheel's cursor to a later second, once all timers of the current second have fired. */
final class AdvanceTimerWheel extends Command {
    private final long second;

    AdvanceTimerWheel(long second) {
        this.second = second;
    }

    @Override
    public void decide(Decision decision) {
        PlaceTimer.moveHand(decision, second);
    }

    @Override
    protected void onCommitted() {}

    @Override
    protected void onRejected(ErrorCode reason, String detail) {}
}
