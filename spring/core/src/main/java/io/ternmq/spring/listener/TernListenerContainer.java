package io.ternmq.spring.listener;

import io.ternmq.Admin;
import io.ternmq.InvalidRequestException;
import io.ternmq.Lag;
import io.ternmq.Subscription;
import io.ternmq.UnsupportedException;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Controls one listener at run time. Thread-safe. */
public final class TernListenerContainer {

    private final ListenerDefinition definition;
    private final Supplier<Subscription> starter;
    private final Supplier<Admin> admin;
    private @Nullable Subscription subscription;
    private Set<String> topics;
    private boolean running;
    private boolean paused;

    /** Whether a start has failed and no stop has followed. */
    private boolean startPending;

    TernListenerContainer(ListenerDefinition definition, Supplier<Subscription> starter, Supplier<Admin> admin) {
        this.admin = admin;
        this.topics = definition.topics();
        this.definition = definition;
        this.starter = starter;
    }

    ListenerDefinition definition() {
        return definition;
    }

    /** Returns the listener's id. */
    public String id() {
        return definition.id();
    }

    /** Returns the consumer group. */
    public String group() {
        return definition.group();
    }

    /**
     * Starts consuming, unless already running. A paused listener starts on {@link #resume}.
     *
     * @throws io.ternmq.UnavailableException if no server is reachable
     * @throws InvalidListenerException if the queue rejects the listener's configuration
     */
    public synchronized void start() {
        if (!running) {
            startPending = true;
            if (!paused) {
                subscription = subscribe();
            }
            startPending = false;
            running = true;
        }
    }

    /**
     * Repeats a failed start, unless the listener has been started or stopped since. Returns true if this call started
     * the listener.
     */
    synchronized boolean retryStart() {
        if (!startPending) {
            return false;
        }
        start();
        return true;
    }

    /**
     * Stops receiving, waits for running calls, releases unhandled messages and leaves the group. A listener that is
     * still waiting for its queue to become reachable stays stopped. Idempotent.
     */
    public void stop() {
        Subscription ended = detach();
        if (ended != null) {
            ended.close(); // outside the lock, because a running call may query the listener's state
        }
    }

    private synchronized @Nullable Subscription detach() {
        Subscription ended = subscription;
        subscription = null;
        running = false;
        startPending = false;
        return ended;
    }

    /** Suspends receiving, without leaving the group. */
    public synchronized void pause() {
        paused = true;
        if (subscription != null) {
            subscription.pause();
        }
    }

    /** Resumes receiving. */
    public synchronized void resume() {
        paused = false;
        if (subscription != null) {
            subscription.resume();
        } else if (running) {
            subscription = subscribe();
        }
    }

    private Subscription subscribe() {
        try {
            Subscription started = starter.get();
            topics = started.topics();
            return started;
        } catch (IllegalArgumentException | InvalidRequestException | UnsupportedException e) {
            throw new InvalidListenerException(this, e);
        }
    }

    /** Returns whether the listener has been started and not stopped, even if it is paused. */
    public synchronized boolean isRunning() {
        return running;
    }

    /** Returns whether the listener is paused: true between {@link #pause} and {@link #resume}. */
    public synchronized boolean isPaused() {
        return paused;
    }

    /**
     * Returns the lag of the listener's group on the listener's topics, even while the listener is stopped. A stopped
     * broadcast listener reports zero lag.
     *
     * @return the sum over its topics
     * @throws io.ternmq.TernMQException if the queue cannot be reached
     */
    public Lag lag() {
        Subscription current;
        Set<String> consumed;
        synchronized (this) {
            current = subscription;
            consumed = definition.isBroadcast() ? Set.of() : topics;
        }
        if (current != null) {
            return current.lag();
        }
        return consumed.stream().map(topic -> admin.get().lag(group(), topic)).reduce(Lag.NONE, Lag::plus);
    }

    @Override
    public String toString() {
        return "listener '" + id() + "' of group '" + group() + "'";
    }
}
