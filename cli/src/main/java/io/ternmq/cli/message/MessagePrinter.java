package io.ternmq.cli.message;

import io.ternmq.admin.NameEscaping;
import io.ternmq.cli.argument.TimeArgument;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.OutputReader;
import io.ternmq.cli.terminal.StopSignal;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Prints the messages of {@code tern sub}, and decides when the command ends. Thread-safe. */
final class MessagePrinter {
    /** How often to check whether the process that reads standard output has exited. */
    private static final long POLL_INTERVAL_MS = 500;

    private final CommandContext context;
    private final StopSignal signal;
    private final long countMax;
    private final Duration wait;
    private final CountDownLatch wakeUp = new CountDownLatch(1);

    private boolean isEnded;
    private long count;
    private long deadlineMs = Long.MAX_VALUE;
    private int status = ExitStatus.OK;

    /**
     * @param countMax 0 for no limit
     * @param wait how long to wait for each message
     */
    MessagePrinter(CommandContext context, StopSignal signal, long countMax, Duration wait) {
        this.context = context;
        this.signal = signal;
        this.countMax = countMax;
        this.wait = wait;
    }

    /** Returns whether the message counts as consumed: it is printed and, in a pipe, the next program has read it. */
    synchronized boolean print(String line) {
        OutputReader reader = context.console().reader();
        if (isEnded || signal.isStopped()) {
            return false;
        }
        boolean hadReader = !reader.isGone();
        if (hadReader) {
            context.out().println(line);
        }
        if (context.out().checkError() && !reader.isGone()) {
            notice("cannot write to standard output");
            status = ExitStatus.FAILED;
        }
        boolean isRead = hadReader && !context.out().checkError() && reader.hasRead(signal::isStopped);
        deadlineMs = context.clock().time() + wait.toMillis();
        if (!isRead || ++count == countMax) {
            isEnded = true;
            wakeUp.countDown();
        }
        return isRead;
    }

    /** Returns how long to wait for a message before asking again; empty once the command has to end. */
    synchronized Optional<Duration> nextWait() {
        long nowMs = context.clock().time();
        deadlineMs = Math.min(deadlineMs, nowMs + wait.toMillis());
        if (!isEnded && !context.console().reader().isGone()) {
            if (!signal.isStopped() && nowMs <= deadlineMs) {
                return Optional.of(Duration.ofMillis(Math.min(deadlineMs - nowMs, POLL_INTERVAL_MS)));
            }
            if (count < countMax) {
                String until = signal.isStopped() ? "until it was stopped" : "within " + TimeArgument.length(wait);
                notice(count + " messages " + until + " (expected: " + countMax + ")");
                status = ExitStatus.FAILED;
            }
        }
        isEnded = true;
        signal.setExitStatus(status);
        return Optional.empty();
    }

    /** Waits while other threads print. */
    void awaitEnd() throws InterruptedException {
        signal.onStop(wakeUp::countDown);
        for (Optional<Duration> next = nextWait(); next.isPresent(); next = nextWait()) {
            boolean unused = wakeUp.await(next.get().toNanos(), TimeUnit.NANOSECONDS);
        }
    }

    /**
     * Prints the messages of a source until the command has to end.
     *
     * @param source waits for a message; may return null before the timeout
     * @param settle learns whether the message counts as consumed
     */
    <M> void printAll(
            Function<Duration, @Nullable M> source, Function<M, String> format, BiConsumer<M, Boolean> settle) {
        for (Optional<Duration> next = nextWait(); next.isPresent(); next = nextWait()) {
            M message = source.apply(next.get());
            if (message != null) {
                settle.accept(message, print(format.apply(message)));
            }
        }
    }

    synchronized int status() {
        return status;
    }

    void notice(String text) {
        context.err().println("tern sub: " + NameEscaping.unescape(text));
        context.err().flush();
    }
}
