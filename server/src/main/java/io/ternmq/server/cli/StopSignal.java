package io.ternmq.server.cli;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Lets a long-running command shut down gracefully on Ctrl-C or SIGTERM. The exit status is OK unless the command sets
 * another.
 */
final class StopSignal implements AutoCloseable {

    private static final long TIDY_SECONDS_MAX = 60;

    private final CountDownLatch told = new CountDownLatch(1);
    private final CountDownLatch tidy = new CountDownLatch(1);
    private final Thread hook = new Thread(this::stop, "stop");
    private volatile Runnable onStop = () -> {};
    private volatile boolean stopped;
    private volatile int status = ExitStatus.OK;

    StopSignal() {
        try {
            Runtime.getRuntime().addShutdownHook(hook);
        } catch (IllegalStateException ending) { // the signal arrived during startup
            stopped = true;
            told.countDown();
        }
    }

    /** @param action called on the shutdown thread; must wake the command so that it checks {@link #isStopped} */
    void onStop(Runnable action) {
        onStop = action;
    }

    /** Sets the exit status used after a signal; the default is {@link ExitStatus#OK}. */
    void endWith(int exitStatus) {
        status = exitStatus;
    }

    /** Ends the process with {@link ExitStatus#FAILED}, after the same bounded shutdown as for a signal. Does not block. */
    void fail() {
        status = ExitStatus.FAILED;
        new Thread(() -> Runtime.getRuntime().exit(ExitStatus.FAILED), "fail").start();
    }

    boolean isStopped() {
        return stopped;
    }

    /** Waits for the stop signal. */
    void await() throws InterruptedException {
        told.await();
    }

    /** The shutdown hook; the process exits when it returns. */
    private void stop() {
        stopped = true;
        told.countDown();
        onStop.run();
        try {
            if (tidy.await(TIDY_SECONDS_MAX, TimeUnit.SECONDS)) {
                Runtime.getRuntime().halt(status);
            }
        } catch (InterruptedException hurried) {
            Thread.currentThread().interrupt();
        }
    }

    /** Signals that cleanup is complete and all output is written. */
    @Override
    public void close() {
        tidy.countDown();
        if (!stopped) {
            Runtime.getRuntime().removeShutdownHook(hook);
        }
    }
}
