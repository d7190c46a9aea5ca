package io.ternmq.broker.request;

import io.ternmq.broker.command.Outcome;
import io.ternmq.broker.command.Refusal;
import io.ternmq.broker.command.RefusedException;
import org.jspecify.annotations.Nullable;

/**
 * Passes the outcome of a shard command to a callback on the client's event loop.
 *
 * @param <T> the command's result type
 */
public final class LoopAnswer<T> implements Outcome<T>, Completion {
    private final LoopReplies replies;
    private final Answer<? super T> answer;
    private @Nullable T result;
    private @Nullable RefusedException refused;
    private @Nullable String unknown;

    public LoopAnswer(Client client, Answer<? super T> answer) {
        this.replies = client.replies();
        this.answer = answer;
    }

    @Override
    public void committed(T value) {
        result = value;
        replies.add(this);
    }

    @Override
    public void refused(Refusal refusal, String detail) {
        refused = new RefusedException(refusal, detail);
        replies.add(this);
    }

    @Override
    public void unknown(String detail) {
        unknown = detail;
        replies.add(this);
    }

    @Override
    public void finish() {
        if (unknown != null) {
            answer.unknown(unknown);
        } else if (refused != null) {
            answer.refused(refused);
        } else if (result != null) {
            answer.done(result);
        }
    }

    @Override
    public void failed() {
        if (refused == null) {
            answer.unknown("the request succeeded, but the response could not be built");
        }
    }
}
