package io.ternmq.spring.boot.actuate;

import io.ternmq.Lag;
import io.ternmq.TernMQException;
import io.ternmq.spring.listener.TernListenerContainer;
import io.ternmq.spring.listener.TernListenerRegistry;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;

/** Shows listeners with their lag, and starts, stops, pauses and resumes them. */
@Endpoint(id = "ternmq")
public final class ListenersEndpoint {

    private final TernListenerRegistry registry;

    ListenersEndpoint(TernListenerRegistry registry) {
        this.registry = registry;
    }

    /** An operation on a listener. */
    public enum Action {
        /** Starts consuming. */
        START,
        /** Stops consuming and leaves the group. */
        STOP,
        /** Suspends receiving. */
        PAUSE,
        /** Resumes receiving. */
        RESUME
    }

    /**
     * All listeners.
     *
     * @param listeners in registration order
     */
    public record Listeners(List<Listener> listeners) {}

    /**
     * The state of a listener.
     *
     * @param id the listener id
     * @param group the consumer group
     * @param state running, paused or stopped
     * @param lagMessages the number of unconsumed messages; null if unknown
     * @param lagAge the age of the oldest unconsumed message; null if unknown
     */
    public record Listener(
            String id,
            String group,
            String state,
            @Nullable Long lagMessages,
            @Nullable String lagAge) {}

    /** Returns the states of all listeners. */
    @ReadOperation
    public Listeners listeners() {
        return new Listeners(
                registry.listeners().stream().map(ListenersEndpoint::describe).toList());
    }

    /**
     * Returns the state of a listener.
     *
     * @param id the listener id
     * @return the state, or null (HTTP 404) if there is no such listener
     */
    @ReadOperation
    public @Nullable Listener listener(@Selector String id) {
        return registry.listeners().stream()
                .filter(listener -> listener.id().equals(id))
                .findFirst()
                .map(ListenersEndpoint::describe)
                .orElse(null);
    }

    /**
     * Applies an operation to a listener.
     *
     * @param id the listener id
     * @param action the operation
     * @return the new state, or HTTP 404 if there is no such listener
     */
    @WriteOperation
    public WebEndpointResponse<Listener> change(@Selector String id, Action action) {
        if (listener(id) == null) {
            return new WebEndpointResponse<>(WebEndpointResponse.STATUS_NOT_FOUND);
        }
        TernListenerContainer listener = registry.listener(id);
        switch (action) {
            case START -> listener.start();
            case STOP -> listener.stop();
            case PAUSE -> listener.pause();
            case RESUME -> listener.resume();
        }
        return new WebEndpointResponse<>(describe(listener));
    }

    private static Listener describe(TernListenerContainer listener) {
        String state = listener.isPaused() ? "paused" : "running";
        Lag lag = lag(listener);
        return new Listener(
                listener.id(),
                listener.group(),
                listener.isRunning() ? state : "stopped",
                lag == null ? null : lag.messages(),
                lag == null ? null : lag.age().toString());
    }

    private static @Nullable Lag lag(TernListenerContainer listener) {
        try {
            return listener.lag();
        } catch (TernMQException e) {
            return null; // the health indicator reports the cause
        }
    }
}
