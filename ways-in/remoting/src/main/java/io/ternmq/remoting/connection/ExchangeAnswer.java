package io.ternmq.remoting.connection;

import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.request.Answer;
import java.util.function.Consumer;

/**
 * A callback that completes an exchange with the handler's response or an error code.
 *
 * @param done writes the success response
 * @param refusalIsAnswered whether a rejection is sent to the client; if false, there is no response
 * @param <T> the result type
 */
public record ExchangeAnswer<T>(Exchange exchange, Consumer<T> done, boolean refusalIsAnswered) implements Answer<T> {
    /** Creates a callback that sends rejections to the client. */
    public ExchangeAnswer(Exchange exchange, Consumer<T> done) {
        this(exchange, done, true);
    }

    @Override
    public void done(T result) {
        done.accept(result);
    }

    @Override
    public void refused(RefusedException why) {
        if (refusalIsAnswered) {
            exchange.refuse(why);
        } else {
            exchange.leaveUnanswered();
        }
    }

    @Override
    public void unknown(String detail) {
        exchange.fail();
    }
}
