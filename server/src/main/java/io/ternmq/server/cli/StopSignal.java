package io.ternmq.server.cli;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Lets a command that runs for long tidy up when the process is told to end (Ctrl-C, SIGTERM), which then counts as its
 * normal end unless the command says otherwise.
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
        } catch (IllegalStateException ending) { // told while it was still starting
            stopped = true;
            told.countDown();
        }
    }

    /** @param action called by another thread; makes the command notice {@link #isStopped} */
    void onStop(Runnable action) {
        onStop = action;
    }

    /** How the process ends when it was told to; {@link ExitStatus#OK} unless this says otherwise. */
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

    /** Waits until the process is told to end. */
    void await() throws InterruptedException {
        told.await();
    }

    /** The process ends when this returns. */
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

    /** Everything is tidy and written. */
    @Override
    public void close() {
        tidy.countDown();
        if (!stopped) {
            Runtime.getRuntime().removeShutdownHook(hook);
        }
    }
}
