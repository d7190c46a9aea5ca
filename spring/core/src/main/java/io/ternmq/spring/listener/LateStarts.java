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
final class LateStarts implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(LateStarts.class);
    private static final Duration PAUSE = Duration.ofSeconds(2);

    private final Set<TernListenerContainer> waiting = ConcurrentHashMap.newKeySet();

    /** Its thread exits when idle. */
    private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1, task -> {
        Thread thread = new Thread(task, "ternmq-listeners-start");
        thread.setDaemon(true);
        return thread;
    });

    LateStarts() {
        timer.setKeepAliveTime(PAUSE.multipliedBy(2).toMillis(), TimeUnit.MILLISECONDS);
        timer.allowCoreThreadTimeOut(true);
    }

    void add(TernListenerContainer container) {
        waiting.add(container);
        tryLater(container);
    }

    private void tryLater(TernListenerContainer container) {
        var unused = timer.schedule(() -> start(container), PAUSE.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void start(TernListenerContainer container) {
        if (!waiting.contains(container)) {
            return;
        }
        try {
            container.start();
        } catch (UnavailableException e) {
            tryLater(container);
            return;
        } catch (RuntimeException e) { // rejected by the queue, so retrying is pointless
            LOG.error("Failed to start the {}", container, e);
        }
        if (!waiting.remove(container)) {
            container.stop(); // the application was stopped in the meantime
        } else if (container.isRunning()) {
            LOG.info("Started the {}", container);
        }
    }

    void forget(TernListenerContainer container) {
        waiting.remove(container);
    }

    void forgetAll() {
        waiting.clear();
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
