package io.ternmq.mqtt.session;

import io.ternmq.protocol.limit.Charge;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.RejectedException;

/**
 * Releases a memory reservation when its request completes. The reservation accounts for the request's new data until
 * the shard has stored that data and charged it.
 *
 * @param release ends the reservation
 * @param callback receives the outcome
 */
record ReservationCallback<T>(Runnable release, Callback<T> callback) implements Callback<T> {
    ReservationCallback(Charge reserved, Callback<T> callback) {
        this(() -> reserved.resize(0), callback);
    }

    @Override
    public void onSuccess(T result) {
        release.run();
        callback.onSuccess(result);
    }

    @Override
    public void onRejected(RejectedException rejection) {
        release.run();
        callback.onRejected(rejection);
    }

    @Override
    public void onUnknown(String detail) {
        release.run();
        callback.onUnknown(detail);
    }
}
