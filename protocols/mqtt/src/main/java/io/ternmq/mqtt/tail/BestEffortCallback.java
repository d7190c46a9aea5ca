package io.ternmq.mqtt.tail;

import io.ternmq.broker.request.Callback;
import io.ternmq.shard.command.RejectedException;
import java.util.function.Consumer;

/** A callback that ignores failures, for requests that are retried anyway. */
final class BestEffortCallback<T> implements Callback<T> {
    private final Consumer<T> resultHandler;

    BestEffortCallback() {
        this(result -> {});
    }

    BestEffortCallback(Consumer<T> resultHandler) {
        this.resultHandler = resultHandler;
    }

    @Override
    public void onSuccess(T result) {
        resultHandler.accept(result);
    }

    @Override
    public void onRejected(RejectedException rejection) {}

    @Override
    public void onUnknown(String detail) {}
}
