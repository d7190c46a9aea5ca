package io.ternmq.mqtt.follow;

import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.request.Answer;
import java.util.function.Consumer;

/** A callback that ignores failures, for requests that are retried anyway. */
final class Unheard<T> implements Answer<T> {
    private final Consumer<T> whenDone;

    Unheard() {
        this(result -> {});
    }

    Unheard(Consumer<T> whenDone) {
        this.whenDone = whenDone;
    }

    @Override
    public void done(T result) {
        whenDone.accept(result);
    }

    @Override
    public void refused(RefusedException why) {}

    @Override
    public void unknown(String detail) {}
}
