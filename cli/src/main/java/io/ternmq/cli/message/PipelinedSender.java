package io.ternmq.cli.message;

import io.ternmq.BusyException;
import io.ternmq.OutcomeUnknownException;
import io.ternmq.SendReceipt;
import io.ternmq.TernMQException;
import io.ternmq.UnavailableException;
import io.ternmq.admin.NameEscaping;
import io.ternmq.cli.client.CliMessage;
import io.ternmq.cli.client.OutageReporter;
import io.ternmq.cli.client.QueueAccess;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.terminal.ProgressLine;
import io.ternmq.client.json.JsonText;
import io.ternmq.client.send.RawSendResult;
import io.ternmq.engine.StaleRouteException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/**
 * Sends messages with several in flight. While the server is busy or unavailable, a message is retried with the same id. Not
 * thread-safe.
 */
final class PipelinedSender {

    private static final int IN_FLIGHT_MAX = 256;

    /** Well below a server's limit for sends in flight, because a message that is rejected as busy is overtaken. */
    private static final long IN_FLIGHT_BYTES_MAX = 4 << 20;
    /** In text mode, this many messages are printed individually; after that only the count. */
    private static final int SHOWN_MAX = 20;

    private static final long RETRY_INTERVAL_NS = 500_000_000;

    private static final long REDIRECT_INTERVAL_NS = 25_000_000;

    /** After this many redirects of one attempt, the server counts as unavailable. */
    private static final int REDIRECTS_MAX = 200;

    private final CommandContext context;
    private final Function<CliMessage, QueueAccess.PreparedSend> sender;
    private final Options options;
    private final ProgressLine progress;
    private final OutageReporter outageReporter;
    private final Queue<InFlight> inFlight = new ArrayDeque<>();
    private final long startNs;
    private long sentCount;
    private long inFlightBytes;

    /** Whether an attempt to send the oldest message has ended without an outcome. */
    private boolean mayBeStored;

    /**
     * The routes that their shards have accepted. Each shard learns of a change at its own time, so a message with another
     * route is sent alone: a later one could overtake it while it is redirected.
     */
    private final Set<QueueAccess.PreparedSend.Route> confirmed = new HashSet<>();

    /**
     * @param timeout the timeout of one attempt
     * @param retryDuration how long to retry while the server is unavailable; may be zero
     * @param busyDuration how long to retry while the server is busy
     */
    record Options(Duration timeout, Duration retryDuration, Duration busyDuration, boolean json) {}

    private record InFlight(QueueAccess.PreparedSend message, int bytes, CompletableFuture<RawSendResult> future) {}

    PipelinedSender(CommandContext context, Function<CliMessage, QueueAccess.PreparedSend> sender, Options options) {
        this.context = context;
        this.sender = sender;
        this.options = options;
        this.progress = new ProgressLine(context.console(), context.nanoClock());
        this.outageReporter = new OutageReporter(this::notice, context.nanoClock());
        this.startNs = context.nanoClock().nanoTime();
    }

    private void notice(String text) {
        progress.clear();
        context.err().println("tern pub: " + text);
        context.err().flush();
    }

    /** @throws TernMQException if a message passed to a previous call was rejected */
    void send(CliMessage message) {
        QueueAccess.PreparedSend prepared = sender.apply(message);
        boolean isProbe = prepared.route() != null && !confirmed.contains(prepared.route());
        if (isProbe) {
            flush();
        }
        inFlight.add(new InFlight(prepared, message.body().length, prepared.send()));
        inFlightBytes += message.body().length;
        if (isProbe) {
            flush();
            confirmed.add(Objects.requireNonNull(prepared.route()));
        }
        while (inFlight.size() >= IN_FLIGHT_MAX || inFlightBytes >= IN_FLIGHT_BYTES_MAX || isOldestDone()) {
            awaitOldest();
        }
    }

    private boolean isOldestDone() {
        InFlight oldest = inFlight.peek();
        return oldest != null && oldest.future().isDone();
    }

    /** Waits for all in-flight sends and prints their results. */
    void flush() {
        while (!inFlight.isEmpty()) {
            awaitOldest();
        }
        context.out().flush();
    }

    void finish() {
        flush();
        progress.clear();
        if (!options.json() && sentCount != 1) {
            double seconds = (context.nanoClock().nanoTime() - startNs) / 1e9;
            context.out().printf("sent %,d messages in %.1f s%n", sentCount, seconds);
        }
        context.out().flush();
    }

    private void awaitOldest() {
        InFlight oldest = inFlight.remove();
        inFlightBytes -= oldest.bytes();
        mayBeStored = false;
        Optional<RawSendResult> stored = outcome(oldest.message(), oldest.future(), 0);
        if (stored.isEmpty()) {
            while (stored.isEmpty()) {
                LockSupport.parkNanos(RETRY_INTERVAL_NS);
                stored = outcome(oldest.message(), oldest.message().sendUnlessStored(), 0);
            }
            outageReporter.onSuccess();
            retryFailed();
        }
        report(stored.get());
    }

    /** Called when an outage has ended. Retries the remaining in-flight sends that failed during the outage. */
    private void retryFailed() {
        for (int i = inFlight.size(); i > 0; i--) {
            InFlight next = inFlight.remove();
            boolean failed = next.future().isCompletedExceptionally();
            inFlight.add(
                    failed
                            ? new InFlight(
                                    next.message(), next.bytes(), next.message().sendUnlessStored())
                            : next);
        }
    }

    /** Returns empty if the send should be retried. */
    private Optional<RawSendResult> outcome(
            QueueAccess.PreparedSend message, CompletableFuture<RawSendResult> future, int redirectCount) {
        try {
            return Optional.of(future.get(options.timeout().toMillis(), TimeUnit.MILLISECONDS));
        } catch (ExecutionException failed) {
            Throwable cause = failed.getCause() == null ? failed : failed.getCause();
            if (cause instanceof StaleRouteException && redirectCount < REDIRECTS_MAX) {
                confirmed.clear();
                LockSupport.parkNanos(redirectCount == 0 ? 0 : REDIRECT_INTERVAL_NS);
                return outcome(message, message.redirect(), redirectCount + 1);
            }
            boolean isUnknown = cause instanceof OutcomeUnknownException;
            Duration patience = cause instanceof BusyException
                    ? options.busyDuration()
                    : isUnknown || cause instanceof UnavailableException ? options.retryDuration() : Duration.ZERO;
            return retryOrFail(String.valueOf(cause.getMessage()), patience, isUnknown, failed);
        } catch (TimeoutException timedOut) {
            String reason = "no response within " + options.timeout().toMillis() + " ms";
            return retryOrFail(reason, options.retryDuration(), true, timedOut);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return retryOrFail("interrupted", Duration.ZERO, true, interrupted);
        }
    }

    private Optional<RawSendResult> retryOrFail(String reason, Duration patience, boolean isUnknown, Exception cause) {
        mayBeStored |= isUnknown;
        if (outageReporter.elapsedSeconds() < patience.toSeconds()) {
            outageReporter.onFailure(reason);
            return Optional.empty();
        }
        long unknownCount = (mayBeStored ? 1 : 0) + drain();
        progress.clear();
        context.out().flush();
        String sent = sentCount == 0 ? "" : " (after " + sentCount + " messages that are stored)";
        String unknown = unknownCount == 0 ? "" : "; the outcome of " + unknownCount + " more is unknown";
        throw new UnavailableException(reason + sent + unknown, cause);
    }

    /** Counts and prints the sends in flight that succeed, and returns the number of those without an outcome. */
    private long drain() {
        long unknownCount = 0;
        long deadlineNs = context.nanoClock().nanoTime() + options.timeout().toNanos();
        while (!inFlight.isEmpty()) {
            try {
                report(inFlight.remove()
                        .future()
                        .get(deadlineNs - context.nanoClock().nanoTime(), TimeUnit.NANOSECONDS));
            } catch (ExecutionException failed) {
                unknownCount += failed.getCause() instanceof OutcomeUnknownException ? 1 : 0;
            } catch (TimeoutException timedOut) {
                unknownCount++;
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                unknownCount++;
            }
        }
        return unknownCount;
    }

    private void report(RawSendResult result) {
        SendReceipt receipt = result.receipt();
        sentCount++;
        if (options.json()) {
            context.out().println(JsonText.line(fields(result)));
        } else if (sentCount <= SHOWN_MAX) {
            context.out()
                    .println("sent " + receipt.id() + " to "
                            + NameEscaping.unescape(receipt.partition().toString()) + " at offset " + receipt.offset()
                            + numberText(result));
        } else {
            progress.show(() -> String.format("%,d sent", sentCount));
        }
    }

    private static Map<String, Object> fields(RawSendResult result) {
        SendReceipt receipt = result.receipt();
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("topic", NameEscaping.unescape(receipt.partition().topic()));
        fields.put("broker", receipt.partition().broker());
        fields.put("queue", receipt.partition().id());
        fields.put("offset", receipt.offset());
        fields.put("id", receipt.id());
        fields.put("offsetId", result.offsetId());
        fields.put("partition", result.partitionNumber());
        receipt.recallHandle().ifPresent(handle -> fields.put("recallHandle", handle));
        return fields;
    }

    private static String numberText(RawSendResult result) {
        int number = result.partitionNumber();
        return number < 0 || number == result.receipt().partition().id() ? "" : " of partition " + number;
    }
}
