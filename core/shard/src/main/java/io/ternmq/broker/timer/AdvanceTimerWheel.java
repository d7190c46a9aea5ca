package io.ternmq.broker.timer;

import io.ternmq.broker.command.Command;
import io.ternmq.broker.command.Decision;
import io.ternmq.broker.command.ErrorCode;

/** Advances the timing wheel's hand once all timers of the current second have fired. */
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
