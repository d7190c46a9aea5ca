package io.ternmq.spring.listener;

import io.ternmq.Admin;
import io.ternmq.InvalidRequestException;
import io.ternmq.Lag;
import io.ternmq.Subscription;
import io.ternmq.UnsupportedException;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One listener, which can be started, stopped and paused while the application runs. Thread-safe. */
public final class TernListenerContainer {

    private final ListenerTerms terms;
    private final Supplier<Subscription> starts;
    private final Supplier<Admin> admin;
    private @Nullable Subscription subscription;
    private Set<String> topics;
    private boolean running;
    private boolean paused;

    /** @param starts begins to consume */
    TernListenerContainer(ListenerTerms terms, Supplier<Subscription> starts, Supplier<Admin> admin) {
        this.admin = admin;
        this.topics = terms.topics();
        this.terms = terms;
        this.starts = starts;
    }

    ListenerTerms terms() {
        return terms;
    }

    /**
     * What it is started, stopped and paused by.
     *
     * @return the listener's id
     */
    public String id() {
        return terms.id();
    }

    /**
     * Whose messages it consumes.
     *
     * @return the consumer group
     */
    public String group() {
        return terms.group();
    }

    /**
     * Begins to consume, unless it does already. While it is paused, that waits for {@link #resume}.
     *
     * @throws io.ternmq.UnavailableException when no server can be reached
     * @throws InvalidListenerException       when the queue refuses what is said of the listener
     */
    public synchronized void start() {
        if (!running) {
            if (!paused) {
                subscription = begun();
            }
            running = true;
        }
    }

    /** Leaves the group: takes nothing more, waits for calls that run, and gives back what was not begun. Again: nothing. */
    public void stop() {
        Subscription ended = leave();
        if (ended != null) {
            ended.close(); // without the lock: a call that runs may ask for the listener's state
        }
    }

    private synchronized @Nullable Subscription leave() {
        Subscription ended = subscription;
        subscription = null;
        running = false;
        return ended;
    }

    /** Takes no further messages, and stays in its group. */
    public synchronized void pause() {
        paused = true;
        if (subscription != null) {
            subscription.pause();
        }
    }

    /** Takes messages again. */
    public synchronized void resume() {
        paused = false;
        if (subscription != null) {
            subscription.resume();
        } else if (running) {
            subscription = begun();
        }
    }

    private Subscription begun() {
        try {
            Subscription started = starts.get();
            topics = started.topics();
            return started;
        } catch (IllegalArgumentException | InvalidRequestException | UnsupportedException e) {
            throw new InvalidListenerException(this, e);
        }
    }

    /**
     * Whether it was started and not stopped.
     *
     * @return true also while it is paused
     */
    public synchronized boolean isRunning() {
        return running;
    }

    /**
     * Whether it rests.
     *
     * @return true between {@link #pause} and {@link #resume}
     */
    public synchronized boolean isPaused() {
        return paused;
    }

    /**
     * Returns the lag of its group on its topics, also while it is stopped. A stopped broadcast listener has none.
     *
     * @return the sum over its topics
     * @throws io.ternmq.TernMQException if the queue cannot be reached
     */
    public Lag lag() {
        Subscription current;
        Set<String> consumed;
        synchronized (this) {
            current = subscription;
            consumed = terms.isBroadcast() ? Set.of() : topics;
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
