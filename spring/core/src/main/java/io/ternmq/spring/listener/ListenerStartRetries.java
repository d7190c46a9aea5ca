package io.ternmq.spring.listener;

import io.ternmq.UnavailableException;
import java.time.Duration;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps retrying to start listeners whose queue was unreachable. Thread-safe. */
final class ListenerStartRetries implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ListenerStartRetries.class);
    private static final Duration RETRY_DELAY = Duration.ofSeconds(2);

    /** Schedules the retries. Its thread exits when idle. */
    private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1, task -> {
        Thread thread = new Thread(task, "ternmq-listeners-start");
        thread.setDaemon(true);
        return thread;
    });

    ListenerStartRetries() {
        timer.setKeepAliveTime(RETRY_DELAY.multipliedBy(2).toMillis(), TimeUnit.MILLISECONDS);
        timer.allowCoreThreadTimeOut(true);
    }

    /** Retries until the listener starts, or until it is stopped. */
    void add(TernListenerContainer container) {
        var _ = timer.schedule(() -> start(container), RETRY_DELAY.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void start(TernListenerContainer container) {
        try {
            if (container.retryStart()) {
                LOG.info("Started the {}", container);
            }
        } catch (UnavailableException e) {
            add(container);
        } catch (RuntimeException e) { // rejected by the queue, so retrying is pointless
            LOG.error("Failed to start the {}", container, e);
        }
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
