package io.ternmq.broker.request;

import io.ternmq.broker.command.RefusedException;
import java.util.function.Consumer;

/**
 * Receives the outcome of a request. Exactly one method is called, once, on the client's event loop.
 *
 * @param <T> the result type
 */
public interface Answer<T> {
    /** The request succeeded and its effect is durable. */
    void done(T result);

    /** The request was rejected and changed nothing. */
    void refused(RefusedException why);

    /**
     * The request may or may not have taken effect, because the response could not be built or the log failed midway.
     * The client must be informed so that it can retry or verify.
     */
    void unknown(String detail);

    /**
     * Returns the callback for a preceding step, which forwards a rejection or an unknown outcome to this callback.
     *
     * @param next continues with the step's result
     */
    default <S> Answer<S> after(Consumer<S> next) {
        Answer<T> last = this;
        return new Answer<>() {
            @Override
            public void done(S result) {
                try {
                    next.accept(result);
                } catch (RefusedException e) {
                    last.refused(e);
                }
            }

            @Override
            public void refused(RefusedException why) {
                last.refused(why);
            }

            @Override
            public void unknown(String detail) {
                last.unknown(detail);
            }
        };
    }
}
