package io.ternmq.protocol.request;

/** A callback for one step of a request, which passes a rejection or an unknown outcome on to the request's callback. */
public abstract class ForwardingCallback<T> implements Callback<T> {
    private final Callback<?> failures;

    protected ForwardingCallback(Callback<?> failures) {
        this.failures = failures;
    }

    @Override
    public final void onRejected(RejectedException rejection) {
        failures.onRejected(rejection);
    }

    @Override
    public final void onUnknown(String detail) {
        failures.onUnknown(detail);
    }
}
