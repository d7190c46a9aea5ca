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

/** Shows listeners and how far they are behind; starts, stops, pauses and resumes them. */
@Endpoint(id = "ternmq")
public final class ListenersEndpoint {

    private final TernListenerRegistry registry;

    ListenersEndpoint(TernListenerRegistry registry) {
        this.registry = registry;
    }

    /** What can be done with a listener. */
    public enum Action {
        /** Begins to consume. */
        START,
        /** Leaves the group. */
        STOP,
        /** Takes no further messages. */
        PAUSE,
        /** Takes messages again. */
        RESUME
    }

    /**
     * All listeners.
     *
     * @param listeners in the order in which they were registered
     */
    public record Listeners(List<Listener> listeners) {}

    /**
     * A listener.
     *
     * @param id          names it
     * @param group       whose messages it consumes
     * @param state       running, paused or stopped
     * @param lagMessages how many messages wait; null when that is not known
     * @param lagAge      how long the oldest of them has waited; null when that is not known
     */
    public record Listener(
            String id,
            String group,
            String state,
            @Nullable Long lagMessages,
            @Nullable String lagAge) {}

    /**
     * Shows all listeners.
     *
     * @return their states
     */
    @ReadOperation
    public Listeners listeners() {
        return new Listeners(
                registry.listeners().stream().map(ListenersEndpoint::shown).toList());
    }

    /**
     * Shows a listener.
     *
     * @param id which
     * @return its state; null, which is answered as not found, when there is none
     */
    @ReadOperation
    public @Nullable Listener listener(@Selector String id) {
        return registry.listeners().stream()
                .filter(listener -> listener.id().equals(id))
                .findFirst()
                .map(ListenersEndpoint::shown)
                .orElse(null);
    }

    /**
     * Does something with a listener.
     *
     * @param id     which
     * @param action what
     * @return its state afterwards; not found when there is none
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
        return new WebEndpointResponse<>(shown(listener));
    }

    private static Listener shown(TernListenerContainer listener) {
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
            return null; // the health says why
        }
    }
}
