package io.ternmq.bench.compare;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Runs the steps of a long benchmark, so that one that fails or hangs does not stop the others. Not thread-safe. */
final class Steps {
    private static final int FAILED = 3;

    private final PrintStream out;
    private final long limitMs;
    private final long startNs = System.nanoTime();
    private final List<String> failures = new ArrayList<>();

    interface Step {
        void run() throws Exception;
    }

    /** @param limitMs how long a step may take, before all servers and clients are killed */
    Steps(PrintStream out, long limitMs) {
        this.out = out;
        this.limitMs = limitMs;
    }

    /** Returns whether the step has succeeded. */
    boolean run(String name, Step step) throws InterruptedException {
        out.println("[" + elapsedSeconds() + " s] " + name);
        var task = new FutureTask<>(() -> {
            step.run();
            return true;
        });
        new Thread(task, name).start();
        try {
            return task.get(limitMs, TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            e.printStackTrace();
            return failed(name + ": " + e.getCause());
        } catch (TimeoutException e) {
            task.cancel(true);
            Children.end();
            return failed(name + ": no result after " + limitMs + " ms");
        }
    }

    private boolean failed(String failure) {
        failures.add(failure);
        out.println("FAILED " + failure);
        return false;
    }

    /** Lists the failures, and returns the exit status. */
    int finish() {
        failures.forEach(failure -> out.println("FAILED " + failure));
        out.println("Took " + elapsedSeconds() + " s; " + failures.size() + " steps failed.");
        out.flush();
        return failures.isEmpty() ? 0 : FAILED;
    }

    private long elapsedSeconds() {
        return TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNs);
    }
}
