package io.ternmq.embedded;

import io.ternmq.OutcomeUnknownException;
import io.ternmq.RecallResult;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.RejectedException;
import java.util.concurrent.CompletableFuture;

/** The result of recalling a scheduled message, as a future. */
final class RecallFuture extends CompletableFuture<RecallResult> implements Callback<String> {
    @Override
    public void onSuccess(String uniqueKey) {
        complete(RecallResult.CANCELLED);
    }

    @Override
    public void onRejected(RejectedException rejection) {
        switch (rejection.errorCode()) {
            case NOT_RECALLABLE -> complete(RecallResult.DELIVERED);
            case UNKNOWN_MESSAGE -> complete(RecallResult.UNKNOWN);
            default -> completeExceptionally(ApiExceptions.of(rejection.errorCode(), rejection.detail()));
        }
    }

    @Override
    public void onUnknown(String detail) {
        completeExceptionally(new OutcomeUnknownException(detail));
    }
}
