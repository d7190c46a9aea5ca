package io.ternmq.remoting.connection;

import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.RejectedException;
import java.util.function.Consumer;

/**
 * A callback that completes an exchange with the handler's response or an error code.
 *
 * @param done writes the success response
 * @param respondOnRejection whether a rejection is sent to the client; if false, there is no response
 * @param <T> the result type
 */
public record ExchangeCallback<T>(Exchange exchange, Consumer<T> done, boolean respondOnRejection)
        implements Callback<T> {
    /** Creates a callback that sends rejections to the client. */
    public ExchangeCallback(Exchange exchange, Consumer<T> done) {
        this(exchange, done, true);
    }

    @Override
    public void onSuccess(T result) {
        done.accept(result);
    }

    @Override
    public void onRejected(RejectedException rejection) {
        if (respondOnRejection) {
            exchange.reject(rejection);
        } else {
            exchange.endWithoutResponse();
        }
    }

    @Override
    public void onUnknown(String detail) {
        exchange.fail();
    }
}
