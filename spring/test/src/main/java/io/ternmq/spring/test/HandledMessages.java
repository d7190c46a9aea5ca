package io.ternmq.spring.test;

import io.ternmq.ConsumeInterceptor;
import io.ternmq.ReceivedMessage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Records the messages that listeners have handled in the current test, and waits for further ones. Thread-safe. */
public final class HandledMessages implements ConsumeInterceptor {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** The maximum number of recorded messages per group; further ones are not recorded. */
    private static final int COUNT_MAX = 100_000;

    private final Map<String, BlockingQueue<ReceivedMessage>> handled = new ConcurrentHashMap<>();
    private final Map<String, BlockingQueue<Throwable>> failures = new ConcurrentHashMap<>();

    /** The current test's number, so that a call that outlasts its test is not reported to the next test. */
    private final AtomicInteger test = new AtomicInteger();

    HandledMessages() {}

    /**
     * Returns the next message that a group's listener has handled, waiting up to 10 s of real time. Each message is
     * returned once.
     *
     * @param group the listener's consumer group
     * @return the message
     * @throws AssertionError on timeout; it lists what was handled and what failed
     */
    public ReceivedMessage await(String group) {
        return await(group, TIMEOUT);
    }

    /**
     * Returns the next message that a group's listener has handled, waiting if necessary. Each message is returned
     * once.
     *
     * @param group the listener's consumer group
     * @param timeout how long to wait, in real time
     * @return the message
     * @throws AssertionError on timeout; it lists what was handled and what failed
     */
    public ReceivedMessage await(String group, Duration timeout) {
        return next(handled, group, timeout, "No message was handled");
    }

    /**
     * Returns the next failure of a group's listener, waiting up to 10 s of real time.
     *
     * @param group the listener's consumer group
     * @return the exception that it threw
     * @throws AssertionError on timeout; it lists what was handled and what failed
     */
    public Throwable awaitFailure(String group) {
        return next(failures, group, TIMEOUT, "No listener failed");
    }

    private <T> T next(Map<String, BlockingQueue<T>> from, String group, Duration timeout, String error) {
        try {
            T next = of(from, group).poll(timeout.toMillis(), TimeUnit.MILLISECONDS);
            if (next != null) {
                return next;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        throw new AssertionError(error + " in group '" + group + "' within " + timeout + ". Handled: " + handled
                + ", failed: " + failures
                + ". The test clock is manual: delayed messages and retries need TestClock.advance");
    }

    private static <T> BlockingQueue<T> of(Map<String, BlockingQueue<T>> all, String group) {
        return all.computeIfAbsent(group, any -> new LinkedBlockingQueue<>(COUNT_MAX));
    }

    void clear() {
        test.incrementAndGet();
        handled.clear();
        failures.clear();
    }

    @Override
    public void around(String group, List<ReceivedMessage> messages, Next next) throws Exception {
        int startedIn = test.get();
        try {
            next.proceed();
            if (startedIn == test.get()) {
                messages.forEach(of(handled, group)::offer);
            }
        } catch (Exception | Error e) {
            var _ = startedIn == test.get() && of(failures, group).offer(e);
            throw e;
        }
    }
}
