package io.ternmq.bench.load;

import java.util.concurrent.CompletionStage;

/** The callback for one send. Exactly one method is called, on a client thread. */
interface SendCompletion {
    void onSuccess();

    void onFailure(Throwable failure);

    /** Reports the outcome of the send when it has one. */
    default void follow(CompletionStage<?> send) {
        var _ = send.whenComplete((_, failure) -> {
            if (failure == null) {
                onSuccess();
            } else {
                onFailure(failure);
            }
        });
    }
}
