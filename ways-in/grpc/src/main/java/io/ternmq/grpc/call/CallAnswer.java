package io.ternmq.grpc.call;

import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.request.Answer;
import java.util.function.Consumer;

/**
 * A callback that completes a call with the handler's response or an error status.
 *
 * @param done writes the success response
 * @param <T> the result type
 */
public record CallAnswer<T>(Call<?> call, Consumer<T> done) implements Answer<T> {
    @Override
    public void done(T result) {
        done.accept(result);
    }

    @Override
    public void refused(RefusedException why) {
        call.refuse(why);
    }

    @Override
    public void unknown(String detail) {
        call.fail();
    }
}
