package io.ternmq.embedded;

import io.ternmq.OutcomeUnknownException;
import io.ternmq.broker.command.Outcome;
import io.ternmq.broker.command.Refusal;
import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.request.Answer;
import java.util.concurrent.CompletableFuture;

/**
 * The result of a command as a future. It completes on the shard thread, so only this module's own stages may be
 * attached directly.
 *
 * @param <T> the result type
 */
final class Asked<T> extends CompletableFuture<T> implements Outcome<T>, Answer<T> {

    @Override
    public void committed(T result) {
        complete(result);
    }

    @Override
    public void refused(Refusal refusal, String detail) {
        completeExceptionally(Refused.of(refusal, detail));
    }

    @Override
    public void done(T result) {
        complete(result);
    }

    @Override
    public void refused(RefusedException why) {
        refused(why.refusal(), why.detail());
    }

    @Override
    public void unknown(String detail) {
        completeExceptionally(new OutcomeUnknownException(detail));
    }
}
