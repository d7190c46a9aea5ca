package io.ternmq.broker.send;

import io.ternmq.broker.command.Command;
import io.ternmq.broker.command.Decision;
import io.ternmq.broker.command.Outcome;
import io.ternmq.broker.command.Refusal;

/** Stores an atomic batch without an accompanying message. */
final class StoreBundle extends Command {
    private final Bundle bundle;
    private final Outcome<Bundle> outcome;

    StoreBundle(Bundle bundle, Outcome<Bundle> outcome) {
        this.bundle = bundle;
        this.outcome = outcome;
    }

    @Override
    public void decide(Decision decision) {
        if (bundle.admits(this, decision)) {
            bundle.decide(decision);
        }
    }

    @Override
    public int heldBytes() {
        return (int) Math.min(Integer.MAX_VALUE, bundle.bytes());
    }

    @Override
    protected void committed() {
        outcome.committed(bundle);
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
