package io.ternmq.runtime.consume;

import io.ternmq.Lag;
import io.ternmq.Subscription;
import io.ternmq.TernMQException;
import io.ternmq.UnavailableException;
import io.ternmq.engine.DaemonThreads;
import java.time.Duration;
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
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    private final ConsumerPlan plan;
    private final Supplier<Subscription> joining;
    private final Supplier<Lag> lag;
    private final Consumer<ConnectingSubscription> onClosed;
    private final OutageLog outageLog;
    private final CountDownLatch closed = new CountDownLatch(1);
    private @Nullable Subscription joined;
    private boolean paused;

    /**
     * Starts retrying in the background.
     *
     * @param cause the failure of the first attempt
     * @param joining throws while the server is unavailable
     * @param onClosed called on close
     */
    ConnectingSubscription(
            ConsumerPlan plan,
            UnavailableException cause,
            Supplier<Subscription> joining,
            Supplier<Lag> lag,
            Consumer<ConnectingSubscription> onClosed) {
        this.plan = plan;
        this.joining = joining;
        this.lag = lag;
        this.onClosed = onClosed;
        this.outageLog = new OutageLog(LOG, "Joining the group '" + plan.group() + "'");
        outageLog.failed(cause, RETRY_DELAY);
        DaemonThreads.start("ternmq-" + plan.group() + "-joining", this::join);
    }

    private void join() {
        try {
            while (!closed.await(RETRY_DELAY.toMillis(), TimeUnit.MILLISECONDS)) {
                if (tryJoin()) {
                    outageLog.recovered();
                    return;
                }
            }
        } catch (InterruptedException e) {
            // only this class uses the thread, so an interrupt means that the process is exiting
            Thread.currentThread().interrupt();
        }
    }

    private boolean tryJoin() {
        Subscription subscription;
        try {
            subscription = joining.get();
        } catch (TernMQException e) {
            outageLog.failed(e, RETRY_DELAY);
            return false;
        }
        if (!adopt(subscription)) {
            subscription.close(); // the application closed this subscription while the join was in progress
        }
        return true;
    }

    private synchronized boolean adopt(Subscription subscription) {
        if (closed.getCount() == 0) {
            return false;
        }
        if (paused) {
            subscription.pause();
        }
        joined = subscription;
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
        return plan.topicNames();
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
        Subscription member = stopRetrying();
        if (member != null) {
            member.close();
        }
    }

    @Override
    public boolean close(Duration timeout) {
        Subscription member = stopRetrying();
        return member == null || member.close(timeout);
    }

    /** Stops retrying and returns the subscription, if it has joined. */
    synchronized @Nullable Subscription stopRetrying() {
        closed.countDown();
        onClosed.accept(this);
        return joined;
    }
}
