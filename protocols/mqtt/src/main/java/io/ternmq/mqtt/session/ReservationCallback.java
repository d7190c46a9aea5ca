package io.ternmq.mqtt.session;

import io.ternmq.broker.request.Callback;
import io.ternmq.shard.command.RejectedException;
import io.ternmq.shard.memory.Charge;

/**
 * Releases a memory reservation when its request completes. The reservation accounts for the request's new data until
 * the shard has stored that data and charged it.
 *
 * @param charge the reservation
 * @param callback receives the outcome
 */
record ReservationCallback<T>(Charge charge, Callback<T> callback) implements Callback<T> {
    @Override
    public void onSuccess(T result) {
        charge.resize(0);
        callback.onSuccess(result);
    }

    @Override
    public void onRejected(RejectedException rejection) {
        charge.resize(0);
        callback.onRejected(rejection);
    }

    @Override
    public void onUnknown(String detail) {
        charge.resize(0);
        callback.onUnknown(detail);
    }
}
