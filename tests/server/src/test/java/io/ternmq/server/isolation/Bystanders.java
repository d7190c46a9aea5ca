package io.ternmq.server.isolation;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjLongConsumer;

/** One bystander of each protocol. They send and receive at a steady pace until they are closed. */
final class Bystanders implements AutoCloseable {
    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(Bystander.values().length);
    private final List<Bystander.Session> sessions = new ArrayList<>();
    private final CompletableFuture<Boolean> failure = new CompletableFuture<>();
    private final Host host;

    /**
     * Returns once each has received its first message.
     *
     * @param latencies gets the nanoseconds of each later exchange, on several threads
     */
    Bystanders(Ports node, String suffix, long pauseMs, ObjLongConsumer<Bystander> latencies) throws Exception {
        this.host = new Host("127.0.0.1", node);
        try {
            for (Bystander bystander : Bystander.values()) {
                String name = Bystander.NAME + "-" + bystander.name().toLowerCase(Locale.ROOT) + "-" + suffix;
                Bystander.Session session = bystander.arrive(host, name);
                sessions.add(session);
                session.exchange("hello");
                session.settle();
                var _ = threads.scheduleWithFixedDelay(
                        () -> exchange(bystander, session, latencies), pauseMs, pauseMs, TimeUnit.MILLISECONDS);
            }
        } catch (Exception | AssertionError notArrived) {
            stop();
            throw notArrived;
        }
    }

    private void exchange(Bystander bystander, Bystander.Session session, ObjLongConsumer<Bystander> latencies) {
        try {
            long startNanos = System.nanoTime();
            session.exchange("order " + startNanos);
            latencies.accept(bystander, System.nanoTime() - startNanos);
        } catch (Exception | AssertionError failed) {
            failure.completeExceptionally(new AssertionError("the bystander with " + bystander + " failed", failed));
        }
    }

    private void stop() throws IOException {
        threads.shutdown();
        try {
            var _ = threads.awaitTermination(3, TimeUnit.MINUTES);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        sessions.forEach(Bystander.Session::close);
        host.close();
    }

    /** Throws if any exchange has failed. */
    @Override
    public void close() throws IOException {
        stop();
        var _ = failure.getNow(true);
    }
}
