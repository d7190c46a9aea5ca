package io.ternmq.coordinator.transaction;

import io.ternmq.node.LocalShard;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.Outcome;
import io.ternmq.shard.command.StateCommand;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;

/** Completes a future with the outcome of a command, on the shard thread. */
record FutureOutcome<T>(CompletableFuture<T> future) implements Outcome<T> {

    static <T> CompletableFuture<T> read(LocalShard shard, Function<Decision, T> rule) {
        var outcome = new FutureOutcome<T>(new CompletableFuture<>());
        outcome.submit(shard.broker().shard()::submit, StateCommand.read(outcome, rule));
        return outcome.future;
    }

    static <T> CompletableFuture<T> write(LocalShard shard, Function<Decision, T> rule) {
        var outcome = new FutureOutcome<T>(new CompletableFuture<>());
        outcome.submit(shard.broker().shard()::submit, StateCommand.write(outcome, rule));
        return outcome.future;
    }

    void submit(Predicate<Command> mailbox, Command command) {
        if (!mailbox.test(command)) {
            future.completeExceptionally(RejectedException.busy());
        }
    }

    @Override
    public void onCommitted(T result) {
        future.complete(result);
    }

    @Override
    public void onRejected(ErrorCode errorCode, String detail) {
        future.completeExceptionally(new RejectedException(errorCode, detail));
    }
}
