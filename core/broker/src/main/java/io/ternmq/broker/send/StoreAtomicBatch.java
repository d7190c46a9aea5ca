package io.ternmq.broker.send;

import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.ErrorCode;
import io.ternmq.shard.command.Outcome;

/** Stores an atomic batch without an accompanying message. */
final class StoreAtomicBatch extends Command {
    private final AtomicBatch atomicBatch;
    private final Outcome<AtomicBatch> outcome;

    StoreAtomicBatch(AtomicBatch atomicBatch, Outcome<AtomicBatch> outcome) {
        this.atomicBatch = atomicBatch;
        this.outcome = outcome;
    }

    @Override
    public void decide(Decision decision) {
        if (atomicBatch.admits(this, decision)) {
            atomicBatch.decide(decision);
        }
    }

    @Override
    public int heldBytes() {
        return (int) Math.min(Integer.MAX_VALUE, atomicBatch.bytes());
    }

    @Override
    protected void onCommitted() {
        outcome.onCommitted(atomicBatch);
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
