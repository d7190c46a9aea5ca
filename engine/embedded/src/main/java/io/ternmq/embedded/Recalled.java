package io.ternmq.embedded;

import io.ternmq.OutcomeUnknownException;
import io.ternmq.RecallResult;
import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.request.Answer;
import java.util.concurrent.CompletableFuture;

/** The result of recalling a scheduled message, as a future. */
final class Recalled extends CompletableFuture<RecallResult> implements Answer<String> {
    @Override
    public void done(String uniqueKey) {
        complete(RecallResult.CANCELLED);
    }

    @Override
    public void refused(RefusedException why) {
        switch (why.refusal()) {
            case NOT_RECALLABLE -> complete(RecallResult.DELIVERED);
            case UNKNOWN_MESSAGE -> complete(RecallResult.UNKNOWN);
            default -> completeExceptionally(Refused.of(why.refusal(), why.detail()));
        }
    }

    @Override
    public void unknown(String detail) {
        completeExceptionally(new OutcomeUnknownException(detail));
    }
}
