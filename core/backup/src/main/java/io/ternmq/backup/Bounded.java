package io.ternmq.backup;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Runs blocking work on a daemon thread. The thread is never interrupted, because that would close a log's files. */
public final class Bounded {
    private Bounded() {}

    public static Thread start(String name, Runnable work) {
        var thread = new Thread(work, name);
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    /** Waits for the result for a limited time. The work continues after a timeout. */
    public static <T> T call(long timeoutMs, Callable<T> work) throws IOException {
        var task = new FutureTask<>(work);
        var _ = start("tern-standby-call", task);
        try {
            return task.get(timeoutMs, TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw new IOException(
                    e.getCause() instanceof Exception cause ? BackupWriter.reason(cause) : e.toString(), e.getCause());
        } catch (TimeoutException e) {
            throw new IOException("no response within " + timeoutMs + " ms", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }
}
