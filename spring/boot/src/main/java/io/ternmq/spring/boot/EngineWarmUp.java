package io.ternmq.spring.boot;

import io.ternmq.TernMQ;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.core.NativeDetector;
import org.springframework.core.Ordered;
import org.springframework.core.env.Environment;

/**
 * Preloads the embedded engine's classes while Spring builds the context, since class loading dominates the time to
 * open a small queue. A background thread opens and closes an empty in-memory queue; the application's queue then
 * opens about ten times faster.
 */
final class EngineWarmUp implements ApplicationListener<ApplicationEnvironmentPreparedEvent>, Ordered {

    private static final Logger LOG = LoggerFactory.getLogger(EngineWarmUp.class);

    /** Spring Boot's switch for background pre-initialisation. */
    private static final String IGNORE = "spring.backgroundpreinitializer.ignore";

    EngineWarmUp() {}

    /** Runs after the listeners that load properties and configure logging. */
    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE;
    }

    @Override
    public void onApplicationEvent(ApplicationEnvironmentPreparedEvent event) {
        if (isEmbedded(event.getEnvironment()) && isWorthwhile()) {
            Thread thread = new Thread(EngineWarmUp::openOnce, "ternmq-warm-up");
            thread.setDaemon(true);
            thread.start();
        }
    }

    private static boolean isEmbedded(Environment environment) {
        try {
            String address = environment.getProperty("ternmq.address", "").strip();
            return address.startsWith("file:") || address.startsWith("mem:");
        } catch (IllegalArgumentException unresolved) {
            return false; // the unresolved placeholder is reported when the queue is opened
        }
    }

    private static boolean isWorthwhile() {
        return Runtime.getRuntime().availableProcessors() > 1
                && !NativeDetector.inNativeImage()
                && !Boolean.getBoolean(IGNORE);
    }

    private static void openOnce() {
        try {
            TernMQ.at("mem:").open().close();
            LOG.debug("The classes of the embedded engine are loaded");
        } catch (RuntimeException
                | LinkageError e) { // harmless: a real problem is reported when the application's queue is opened
            LOG.debug("Failed to preload the classes of the embedded engine", e);
        }
    }
}
