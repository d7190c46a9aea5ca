package io.ternmq.protocol.request;

import java.util.function.Consumer;

/** Receives the outcome of a request. Exactly one method is called, once, on the client's event loop. */
public interface Callback<T> {
    /** The request succeeded and its effect is durable. */
    void onSuccess(T result);

    /** The request was rejected and changed nothing. */
    void onRejected(RejectedException rejection);

    /**
     * The request may or may not have taken effect, because the response could not be built or the log failed midway.
     * The client must be informed so that it can retry or verify.
     */
    void onUnknown(String detail);

    /**
     * Returns a callback for a caller that treats both kinds of failure alike.
     *
     * @param failed receives an unknown outcome as {@link ErrorCode#OUTCOME_UNKNOWN}
     */
    static <T> Callback<T> of(Consumer<T> succeeded, Consumer<RejectedException> failed) {
        return new Callback<>() {
            @Override
            public void onSuccess(T result) {
                succeeded.accept(result);
            }

            @Override
            public void onRejected(RejectedException rejection) {
                failed.accept(rejection);
            }

            @Override
            public void onUnknown(String detail) {
                failed.accept(new RejectedException(ErrorCode.OUTCOME_UNKNOWN, detail));
            }
        };
    }

    /**
     * Returns a callback for an intermediate step of this request. A rejection or unknown outcome of the step is
     * forwarded to this callback.
     *
     * @param next continues the request with the step's result
     */
    default <S> Callback<S> after(Consumer<S> next) {
        return new ForwardingCallback<>(this) {
            @Override
            public void onSuccess(S result) {
                try {
                    next.accept(result);
                } catch (RejectedException e) {
                    onRejected(e);
                }
            }
        };
    }
}
