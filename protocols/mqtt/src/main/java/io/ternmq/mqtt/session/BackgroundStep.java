package io.ternmq.mqtt.session;

import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.RejectedException;
import java.util.function.Consumer;

/**
 * The callback of work that is simply repeated later if it fails.
 *
 * @param next receives whether the step is known to have succeeded
 */
record BackgroundStep(Consumer<Boolean> next) implements Callback<Boolean> {
    @Override
    public void onSuccess(Boolean result) {
        next.accept(true);
    }

    @Override
    public void onRejected(RejectedException rejection) {
        next.accept(false);
    }

    @Override
    public void onUnknown(String detail) {
        next.accept(false);
    }
}
