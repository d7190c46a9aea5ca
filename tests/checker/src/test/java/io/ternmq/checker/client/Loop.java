package io.ternmq.checker.client;

import io.ternmq.checker.history.Time;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Repeats work that fails during faults. */
public final class Loop {
    private static final Logger LOG = LoggerFactory.getLogger(Loop.class);
    private static final Duration BACKOFF = Duration.ofMillis(250);

    /** One round of a loop. */
    public interface Step {
        void run() throws Exception;
    }

    private Loop() {}

    /** Repeats the step on a new thread until the process ends. */
    public static void forever(String name, Step step) {
        Runnable loop = () -> {
            while (true) {
                untilDone(name, step);
            }
        };
        new Thread(loop, name).start();
    }

    public static void untilDone(String name, Step step) {
        boolean _ = untilResult(name, () -> {
            step.run();
            return true;
        });
    }

    public static <T> T untilResult(String name, Callable<T> step) {
        while (true) {
            try {
                return step.call();
            } catch (IllegalArgumentException mistake) {
                throw mistake;
            } catch (Exception e) {
                LOG.info("{} failed, retrying: {}", name, e.toString());
                Time.letPass(BACKOFF);
            }
        }
    }
}
