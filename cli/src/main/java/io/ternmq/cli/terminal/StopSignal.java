package io.ternmq.cli.terminal;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.IntUnaryOperator;

/**
 * Lets a long-running command shut down gracefully on Ctrl-C or SIGTERM. The exit status is OK unless the command sets
 * a different status.
 */
public final class StopSignal implements AutoCloseable {

    private static final long CLEANUP_SECONDS_MAX = 60;

    private final CountDownLatch signalled = new CountDownLatch(1);
    private final CountDownLatch cleanedUp = new CountDownLatch(1);
    private final Thread hook = new Thread(this::stop, "stop");
    private final IntUnaryOperator finish;
    private volatile Runnable onStop = () -> {};
    private volatile boolean stopped;
    private volatile int status = ExitStatus.OK;

    /** For a server, whose standard output is no result. */
    public StopSignal() {
        this(IntUnaryOperator.identity());
    }

    /** For a command that prints a result. After a signal, it too ends through {@link Console#finish}. */
    public StopSignal(Console console) {
        this(console::finish);
    }

    private StopSignal(IntUnaryOperator finish) {
        this.finish = finish;
        try {
            Runtime.getRuntime().addShutdownHook(hook);
        } catch (IllegalStateException shuttingDown) { // the signal arrived during startup
            stopped = true;
            signalled.countDown();
        }
    }

    /** @param action called on the shutdown thread; must wake the command so that it checks {@link #isStopped} */
    public void onStop(Runnable action) {
        onStop = action;
    }

    /** Sets the exit status used after a signal; the default is {@link ExitStatus#OK}. */
    public void setExitStatus(int exitStatus) {
        status = exitStatus;
    }

    /** Ends the process with {@link ExitStatus#FAILED}, after the same bounded shutdown as for a signal. Does not block. */
    public void fail() {
        status = ExitStatus.FAILED;
        new Thread(() -> Runtime.getRuntime().exit(ExitStatus.FAILED), "fail").start();
    }

    public boolean isStopped() {
        return stopped;
    }

    public void await() throws InterruptedException {
        signalled.await();
    }

    /** Returns whether the signal has arrived within the timeout. */
    public boolean await(long timeoutMs) throws InterruptedException {
        return signalled.await(timeoutMs, TimeUnit.MILLISECONDS);
    }

    /** The shutdown hook; the process exits when it returns. */
    private void stop() {
        stopped = true;
        signalled.countDown();
        onStop.run();
        try {
            if (cleanedUp.await(CLEANUP_SECONDS_MAX, TimeUnit.SECONDS)) {
                Runtime.getRuntime().halt(finish.applyAsInt(status));
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Signals that cleanup is complete and all output is written. */
    @Override
    public void close() {
        cleanedUp.countDown();
        if (!stopped) {
            Runtime.getRuntime().removeShutdownHook(hook);
        }
    }
}
