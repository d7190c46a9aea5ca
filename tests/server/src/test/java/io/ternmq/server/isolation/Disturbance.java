package io.ternmq.server.isolation;

import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;

/** A neighbour at work, on a thread of its own. */
final class Disturbance implements AutoCloseable {
    /** In full swing, a neighbour pauses between its steps, so that it leaves CPU time to the bystanders. */
    private static final long PAUSE_MS = 20;

    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final CompletableFuture<Boolean> inFullSwing = new CompletableFuture<>();
    private final Neighbour neighbour;
    private final Host host;
    private final AtomicInteger stepCount = new AtomicInteger();

    Disturbance(Neighbour neighbour, Host host, String name) {
        this.neighbour = neighbour;
        this.host = host;
        thread.execute(() -> {
            try {
                run(neighbour.start().on(host, name));
            } catch (Exception | AssertionError failure) {
                inFullSwing.completeExceptionally(failure);
            }
        });
    }

    private void run(Neighbour.Step step) {
        boolean stops = neighbour.kind() == Neighbour.Kind.STOPS;
        boolean isAccepted = true;
        while (stepCount.get() < neighbour.steps() && (isAccepted || stops) && !thread.isShutdown()) {
            isAccepted = next(step);
        }
        inFullSwing.complete(true);
        if (!stops) {
            var _ = thread.scheduleWithFixedDelay(() -> next(step), 0, PAUSE_MS, TimeUnit.MILLISECONDS);
        }
    }

    private boolean next(Neighbour.Step step) {
        try {
            return step.run(stepCount.getAndIncrement());
        } catch (IOException | StatusRuntimeException closed) {
            return false;
        } catch (Exception failure) {
            throw new IllegalStateException(neighbour.description(), failure);
        }
    }

    /** Waits for as long as the neighbour makes steps, because thousands of them take long on a busy machine. */
    void awaitFullSwing() throws Exception {
        while (true) {
            int stepsBefore = stepCount.get();
            try {
                inFullSwing.get(5, TimeUnit.MINUTES);
                return;
            } catch (TimeoutException unfinished) {
                if (stepCount.get() == stepsBefore) {
                    throw unfinished;
                }
            }
        }
    }

    @Override
    public void close() throws IOException {
        thread.shutdownNow();
        host.close();
        try {
            var _ = thread.awaitTermination(1, TimeUnit.MINUTES);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        host.close(); // what its last step has opened
    }
}
