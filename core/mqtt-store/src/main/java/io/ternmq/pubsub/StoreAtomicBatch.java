package io.ternmq.pubsub;

import io.ternmq.broker.request.Client;
import io.ternmq.broker.request.LoopCallback;
import io.ternmq.node.LocalShard;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.Outcome;

/** Stores an atomic batch without an accompanying message. */
final class StoreAtomicBatch extends Command {
    private final AtomicBatch batch;
    private final Outcome<AtomicBatch> outcome;

    private StoreAtomicBatch(AtomicBatch batch, Outcome<AtomicBatch> outcome) {
        this.batch = batch;
        this.outcome = outcome;
    }

    static void submit(LocalShard shard, Client client, AtomicBatch batch, Callback<AtomicBatch> callback) {
        String problem = shard.broker().shard().limits().commandProblem(batch.bytes());
        if (batch.isEmpty()) {
            callback.onSuccess(batch);
        } else if (problem != null) {
            callback.onRejected(new RejectedException(ErrorCode.TOO_LARGE, problem));
        } else if (!client.submit(new StoreAtomicBatch(batch, new LoopCallback<>(client, callback)))) {
            callback.onRejected(RejectedException.busy());
        }
    }

    @Override
    public void decide(Decision decision) {
        if (batch.admits(this, decision)) {
            batch.decide(decision);
        }
    }

    @Override
    public int heldBytes() {
        return (int) Math.min(Integer.MAX_VALUE, batch.bytes());
    }

    @Override
    protected void onCommitted() {
        outcome.onCommitted(batch);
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
