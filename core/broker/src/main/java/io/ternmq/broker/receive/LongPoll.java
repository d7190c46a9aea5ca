package io.ternmq.broker.receive;

import io.ternmq.broker.request.Client;
import io.ternmq.broker.request.Completion;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.PollOutcome;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Passes the outcome of a long poll from the shard to the client's event loop. */
final class LongPoll<T> implements PollOutcome<T>, Completion {

    /** The request that waits. Only {@link #isAbandoned} and {@link #subscriptionBytes} run on the shard thread. */
    interface Requester<T> {
        boolean isAbandoned();

        default int subscriptionBytes() {
            return 0;
        }

        void onPolled(T result);

        void onPollRejected(RejectedException rejection);

        /** Called if one of the other two has thrown. The result is null after a rejection. */
        void onPollFailed(@Nullable T result);
    }

    private final Client client;
    private final Requester<T> requester;
    private @Nullable T result;
    private @Nullable RejectedException rejection;

    LongPoll(Client client, Requester<T> requester) {
        this.client = client;
        this.requester = requester;
    }

    /** Returns a poll that ends the client's wait, and then calls back. */
    static <T> LongPoll<T> of(Client client, Callback<T> callback) {
        return new LongPoll<>(client, new Requester<>() {
            @Override
            public boolean isAbandoned() {
                return !client.isOpen();
            }

            @Override
            public void onPolled(T result) {
                client.endWaiting();
                callback.onSuccess(result);
            }

            @Override
            public void onPollRejected(RejectedException rejection) {
                client.endWaiting();
                callback.onRejected(rejection);
            }

            @Override
            public void onPollFailed(@Nullable T result) {
                callback.onUnknown("the response could not be built");
            }
        });
    }

    /** Parks the command, whose outcome is this poll, in the shard. A full mailbox rejects it at once. */
    void submit(Command command) {
        if (!client.submit(command)) {
            requester.onPollRejected(RejectedException.busy());
        }
    }

    @Override
    public boolean isAbandoned() {
        return requester.isAbandoned();
    }

    @Override
    public int heapBytes() {
        return requester.subscriptionBytes();
    }

    @Override
    public void onCommitted(T value) {
        result = value;
        client.replies().add(this);
    }

    @Override
    public void onRejected(ErrorCode reason, String detail) {
        rejection = new RejectedException(reason, detail);
        client.replies().add(this);
    }

    @Override
    public void finish() {
        if (rejection == null) {
            requester.onPolled(Objects.requireNonNull(result));
        } else {
            requester.onPollRejected(rejection);
        }
    }

    @Override
    public void failed() {
        requester.onPollFailed(result);
    }
}
