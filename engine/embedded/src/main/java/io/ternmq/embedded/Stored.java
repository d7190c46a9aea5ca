package io.ternmq.embedded;

import io.ternmq.OutcomeUnknownException;
import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.send.SendAnswer;
import io.ternmq.broker.send.StoredMessages;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The result of a send as a future. It completes on the shard thread, so only this module's own stages may be attached
 * directly.
 *
 * @param <T> a receipt, a list of receipts, or a half message
 */
final class Stored<T> extends CompletableFuture<T> implements SendAnswer {
    private final Function<StoredMessages, T> result;

    /** @param result converts the stored messages to the sender's result */
    Stored(Function<StoredMessages, T> result) {
        this.result = result;
    }

    @Override
    public void done(StoredMessages stored) {
        complete(result.apply(stored));
    }

    @Override
    public void refused(RefusedException why) {
        completeExceptionally(Refused.of(why.refusal(), why.detail()));
    }

    @Override
    public void unknown(String detail) {
        completeExceptionally(new OutcomeUnknownException(detail));
    }
}
