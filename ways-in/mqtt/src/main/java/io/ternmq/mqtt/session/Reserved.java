package io.ternmq.mqtt.session;

import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.memory.Charge;
import io.ternmq.broker.request.Answer;

/**
 * Releases a memory reservation when its request completes. The reservation covers the time until the shard has stored
 * and charged the new data.
 *
 * @param charge the reservation
 * @param answer receives the outcome
 */
record Reserved<T>(Charge charge, Answer<T> answer) implements Answer<T> {
    @Override
    public void done(T result) {
        charge.resize(0);
        answer.done(result);
    }

    @Override
    public void refused(RefusedException why) {
        charge.resize(0);
        answer.refused(why);
    }

    @Override
    public void unknown(String detail) {
        charge.resize(0);
        answer.unknown(detail);
    }
}
