package io.ternmq.grpc.call;

import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.RejectedException;
import java.util.function.Consumer;

/**
 * A callback that completes a call with the handler's response or an error status.
 *
 * @param done writes the success response
 * @param <T> the result type
 */
public record CallCallback<T>(GrpcCall<?> call, Consumer<T> done) implements Callback<T> {
    @Override
    public void onSuccess(T result) {
        done.accept(result);
    }

    @Override
    public void onRejected(RejectedException rejection) {
        call.reject(rejection);
    }

    @Override
    public void onUnknown(String detail) {
        call.fail();
    }
}
