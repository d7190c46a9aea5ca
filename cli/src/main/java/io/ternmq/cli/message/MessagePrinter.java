package io.ternmq.cli.message;

import io.ternmq.admin.NameEscaping;
import io.ternmq.cli.argument.TimeArgument;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.OutputLines;
import io.ternmq.cli.terminal.OutputReader;
import io.ternmq.cli.terminal.StopSignal;
import java.time.Duration;
import java.util.List;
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

    /** Well below a pipe's capacity, because Ctrl-C cannot end a write that blocks. */
    private static final int PIPE_WRITE_BYTES = 8 << 10;

    private static final int FILE_WRITE_BYTES = 64 << 10;

    private final CommandContext context;
    private final StopSignal signal;
    private final long countMax;
    private final Duration wait;
    private final CountDownLatch wakeUp = new CountDownLatch(1);

    private final OutputLines lines = new OutputLines();
    private boolean isEnded;
    private long count;
    private long deadlineMs = Long.MAX_VALUE;
    private int status = ExitStatus.OK;

    /**
     * @param countMax 0 for no limit
     * @param wait how long to wait for each message
     */
    MessagePrinter(CommandContext context, StopSignal signal, long countMax, Duration wait) {
        context.console().reader().allowLeaving(); // what it has not read stays unconsumed
        this.context = context;
        this.signal = signal;
        this.countMax = countMax;
        this.wait = wait;
    }

    /** Returns whether the message counts as consumed: it is printed and, in a pipe, the next program has read it. */
    synchronized boolean print(String line) {
        lines.clear();
        lines.add(line).endLine();
        return printLines(1);
    }

    private boolean printLines(int messageCount) {
        OutputReader reader = context.console().reader();
        if (isEnded || signal.isStopped()) {
            return false;
        }
        boolean hadReader = !reader.isGone();
        if (hadReader) {
            lines.printTo(context.console());
        }
        boolean isRead = hadReader && !context.out().checkError() && reader.hasRead(signal::isStopped);
        deadlineMs = context.clock().time() + wait.toMillis();
        count += isRead ? messageCount : 0;
        if (!isRead || count == countMax) {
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
            var _ = wakeUp.await(next.get().toNanos(), TimeUnit.NANOSECONDS);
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

    /**
     * Prints messages that no group consumes, until the command has to end. Several share one write, because nothing
     * depends on which of them the next program has read.
     *
     * @param source waits for messages; may return null before the timeout
     */
    <M> void printUnconsumed(Function<Duration, @Nullable List<M>> source, BiConsumer<M, OutputLines> format) {
        for (Optional<Duration> next = nextWait(); next.isPresent(); next = nextWait()) {
            List<M> messages = source.apply(next.get());
            if (messages != null) {
                var _ = printAtMost(isPiped() ? PIPE_WRITE_BYTES : FILE_WRITE_BYTES, messages, format);
            }
        }
    }

    /**
     * Prints a group's messages, and returns how many of them count as consumed. In a pipe, each has a write of its
     * own, because the next program may read more than it uses.
     */
    <M> int printConsumed(List<M> messages, BiConsumer<M, OutputLines> format) {
        return printAtMost(isPiped() ? 0 : FILE_WRITE_BYTES, messages, format);
    }

    @SuppressWarnings("ReferenceEquality")
    boolean isPiped() {
        return context.console().reader() != OutputReader.IMMEDIATE;
    }

    /**
     * Returns how many messages were printed and read.
     *
     * @param writeBytes a write takes no further message once it has this length
     */
    private synchronized <M> int printAtMost(int writeBytes, List<M> messages, BiConsumer<M, OutputLines> format) {
        int end = (int) Math.min(messages.size(), remainingCount());
        int readCount = 0;
        while (readCount < end) {
            lines.clear();
            int next = readCount;
            do {
                format.accept(messages.get(next++), lines);
                lines.endLine();
            } while (next < end && lines.length() < writeBytes);
            if (!printLines(next - readCount)) {
                break;
            }
            readCount = next;
        }
        return readCount;
    }

    private synchronized long remainingCount() {
        return countMax == 0 ? Long.MAX_VALUE : countMax - count;
    }

    synchronized int status() {
        return status;
    }

    void notice(String text) {
        context.err().println("tern sub: " + NameEscaping.unescape(text));
        context.err().flush();
    }
}
