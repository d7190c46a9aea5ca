package io.ternmq.broker.timer;

import io.ternmq.broker.command.Command;
import io.ternmq.broker.command.Decision;
import io.ternmq.broker.command.Refusal;

/** Advances the timing wheel's hand once all timers of the current second have fired. */
final class MoveHand extends Command {
    private final long second;

    MoveHand(long second) {
        this.second = second;
    }

    @Override
    public void decide(Decision decision) {
        PlaceTimer.moveHand(decision, second);
    }

    @Override
    protected void committed() {}

    @Override
    protected void refused(Refusal reason, String detail) {}
}
