package io.ternmq.tests.console;

import static org.awaitility.Awaitility.await;

import io.ternmq.Message;
import io.ternmq.TernMQ;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Sends the bodies {@code {"n":0}}, {@code {"n":1}} and so on, until it is stopped. */
final class Producer implements AutoCloseable {
    private static final Duration WAIT = Duration.ofMinutes(1);
    private static final int PAUSE_MS = 20;

    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final AtomicInteger sent = new AtomicInteger();
    private final ScheduledFuture<?> sending;

    Producer(TernMQ mq, String topic) {
        sending = thread.scheduleWithFixedDelay(
                () -> {
                    mq.send(Message.to(topic).key("k" + sent.get()).body(body(sent.get())));
                    sent.incrementAndGet();
                },
                0,
                PAUSE_MS,
                TimeUnit.MILLISECONDS);
        sendsMore();
    }

    static String body(int number) {
        return "{\"n\":" + number + "}";
    }

    /** Waits until ten more messages are stored. */
    void sendsMore() {
        int wanted = sent.get() + 10;
        await().atMost(WAIT).failFast(sending::isDone).until(() -> sent.get() >= wanted);
    }

    /** Returns the number of messages that were sent. */
    int stop() {
        thread.shutdown();
        await().atMost(WAIT).until(thread::isTerminated);
        return sent.get();
    }

    @Override
    public void close() {
        stop();
    }
}
