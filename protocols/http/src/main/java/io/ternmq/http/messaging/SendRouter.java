package io.ternmq.http.messaging;

import io.ternmq.http.call.HttpCall;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Chooses the shard that stores a send request. Thread-safe. */
public interface SendRouter {
    /** The router for a single shard. */
    SendRouter LOCAL_ONLY = new SendRouter() {
        @Override
        public @Nullable String broker() {
            return null;
        }

        @Override
        public boolean tryClaimLocalTurn(String topic) {
            return true;
        }

        @Override
        public void route(HttpCall httpCall, HttpSendRequest sendRequest, Consumer<HttpSendRequest> storeLocally) {
            storeLocally.accept(sendRequest);
        }
    };

    /** Returns the local shard's name for responses; null with a single shard. */
    @Nullable
    String broker();

    /**
     * Returns whether it is the local shard's turn for the topic's next message without a routing key, and if so
     * consumes that turn.
     */
    boolean tryClaimLocalTurn(String topic);

    /**
     * Stores a request locally, or forwards it to another shard and relays the response.
     *
     * @param storeLocally stores the request locally and responds; must be called on the request's event loop
     */
    void route(HttpCall httpCall, HttpSendRequest sendRequest, Consumer<HttpSendRequest> storeLocally);
}
