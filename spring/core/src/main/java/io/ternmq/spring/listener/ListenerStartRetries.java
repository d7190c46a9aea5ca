package io.ternmq.spring.listener;

import io.ternmq.UnavailableException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps retrying to start listeners whose queue was unreachable. Thread-safe. */
final class ListenerStartRetries implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ListenerStartRetries.class);
    private static final Duration RETRY_DELAY = Duration.ofSeconds(2);

    private final Set<TernListenerContainer> pending = ConcurrentHashMap.newKeySet();

    /** Its thread exits when idle. */
    private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1, task -> {
        Thread thread = new Thread(task, "ternmq-listeners-start");
        thread.setDaemon(true);
        return thread;
    });

    ListenerStartRetries() {
        timer.setKeepAliveTime(RETRY_DELAY.multipliedBy(2).toMillis(), TimeUnit.MILLISECONDS);
        timer.allowCoreThreadTimeOut(true);
    }

    void add(TernListenerContainer container) {
        pending.add(container);
        scheduleRetry(container);
    }

    private void scheduleRetry(TernListenerContainer container) {
        var unused = timer.schedule(() -> start(container), RETRY_DELAY.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void start(TernListenerContainer container) {
        if (!pending.contains(container)) {
            return;
        }
        try {
            container.start();
        } catch (UnavailableException e) {
            scheduleRetry(container);
            return;
        } catch (RuntimeException e) { // rejected by the queue, so retrying is pointless
            LOG.error("Failed to start the {}", container, e);
        }
        if (!pending.remove(container)) {
            container.stop(); // the application was stopped in the meantime
        } else if (container.isRunning()) {
            LOG.info("Started the {}", container);
        }
    }

    void cancel(TernListenerContainer container) {
        pending.remove(container);
    }

    void cancelAll() {
        pending.clear();
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
