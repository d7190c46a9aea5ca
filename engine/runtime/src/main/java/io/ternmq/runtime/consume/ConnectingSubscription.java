package io.ternmq.runtime.consume;

import io.ternmq.Lag;
import io.ternmq.Subscription;
import io.ternmq.TernMQException;
import io.ternmq.UnavailableException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A subscription started while the server was unavailable. It keeps trying to join its group. Thread-safe. */
final class ConnectingSubscription implements Subscription {

    private static final Logger LOG = LoggerFactory.getLogger(ConnectingSubscription.class);
    private static final Duration AGAIN = Duration.ofSeconds(1);

    private final ConsumerPlan plan;
    private final Supplier<Subscription> joining;
    private final Supplier<Lag> lag;
    private final Consumer<ConnectingSubscription> ended;
    private final Outage outage;
    private final CountDownLatch closed = new CountDownLatch(1);
    private @Nullable Subscription joined;
    private boolean paused;

    /**
     * Starts retrying in the background.
     *
     * @param away the failure of the first attempt
     * @param joining throws while the server is unavailable
     * @param ended called on close
     */
    ConnectingSubscription(
            ConsumerPlan plan,
            UnavailableException away,
            Supplier<Subscription> joining,
            Supplier<Lag> lag,
            Consumer<ConnectingSubscription> ended) {
        this.plan = plan;
        this.joining = joining;
        this.lag = lag;
        this.ended = ended;
        this.outage = new Outage(LOG, "Joining the group '" + plan.group() + "'");
        outage.failed(away, AGAIN);
        Thread thread = new Thread(this::join, "ternmq-" + plan.group() + "-joining");
        thread.setDaemon(true);
        thread.start();
    }

    private void join() {
        try {
            while (!closed.await(AGAIN.toMillis(), TimeUnit.MILLISECONDS)) {
                if (hasJoined()) {
                    outage.isOver();
                    return;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // the thread is private, so an interrupt means that the process is exiting
        }
    }

    private boolean hasJoined() {
        Subscription made;
        try {
            made = joining.get();
        } catch (TernMQException e) {
            outage.failed(e, AGAIN);
            return false;
        }
        if (!take(made)) {
            made.close(); // closed in the meantime
        }
        return true;
    }

    private synchronized boolean take(Subscription made) {
        if (closed.getCount() == 0) {
            return false;
        }
        if (paused) {
            made.pause();
        }
        joined = made;
        return true;
    }

    private synchronized @Nullable Subscription joined() {
        return joined;
    }

    @Override
    public String group() {
        return plan.group();
    }

    @Override
    public Set<String> topics() {
        Set<String> names = new LinkedHashSet<>();
        plan.topics().forEach(topic -> names.add(topic.topic()));
        return names;
    }

    @Override
    public synchronized void pause() {
        paused = true;
        if (joined != null) {
            joined.pause();
        }
    }

    @Override
    public synchronized void resume() {
        paused = false;
        if (joined != null) {
            joined.resume();
        }
    }

    @Override
    public synchronized boolean isPaused() {
        return paused;
    }

    @Override
    public Lag lag() {
        Subscription member = joined();
        return member == null ? lag.get() : member.lag();
    }

    @Override
    public void close() {
        Subscription member = end();
        if (member != null) {
            member.close();
        }
    }

    @Override
    public boolean close(Duration timeout) {
        Subscription member = end();
        return member == null || member.close(timeout);
    }

    /** Stops retrying and returns the subscription, if it has joined. */
    synchronized @Nullable Subscription end() {
        closed.countDown();
        ended.accept(this);
        return joined;
    }
}
