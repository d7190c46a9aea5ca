package io.ternmq.cli.message;

import io.ternmq.BusyException;
import io.ternmq.OutcomeUnknownException;
import io.ternmq.SendReceipt;
import io.ternmq.TernMQException;
import io.ternmq.UnavailableException;
import io.ternmq.admin.AdminException;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.terminal.OutageReporter;
import io.ternmq.cli.terminal.ProgressLine;
import io.ternmq.client.json.JsonText;
import io.ternmq.engine.RawSendResult;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.runtime.message.Awaiting;
import io.ternmq.runtime.message.MessageIds;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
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

    private final CommandContext context;
    private final Transport transport;
    private final Function<String, Optional<RawSendResult>> lookup;
    private final MessageIds ids;
    private final Options options;
    private final ProgressLine progress;
    private final OutageReporter outageReporter;
    private final Queue<InFlight> inFlight = new ArrayDeque<>();
    private final long startNs;
    private long sentCount;
    private long inFlightBytes;

    /**
     * @param timeout the timeout of one attempt
     * @param retryDuration how long to retry while the server is unavailable; may be zero
     * @param busyDuration how long to retry while the server is busy
     */
    record Options(Duration timeout, Duration retryDuration, Duration busyDuration, boolean json) {}

    /** Makes one attempt to send a message. */
    interface Transport {
        /** @param properties under their wire names, without the id */
        CompletableFuture<RawSendResult> send(String id, Map<String, String> properties, byte[] body);
    }

    private final class InFlight {
        final String id;
        final Map<String, String> properties;
        final byte[] body;
        CompletableFuture<RawSendResult> attempt;

        /** Whether an attempt has ended without an outcome. */
        boolean mayBeStored;

        InFlight(Map<String, String> withId, byte[] body) {
            this.properties = new LinkedHashMap<>(withId);
            this.id = Objects.requireNonNullElseGet(properties.remove(PropertyNames.UNIQUE_KEY), ids::next);
            this.body = body;
            this.attempt = transport.send(id, properties, body);
        }

        /** Sends the message again, unless a lookup shows that an earlier attempt did store it. */
        void retry() {
            mayBeStored |= attempt.handle((sent, failure) ->
                            failure == null || Awaiting.cause(failure) instanceof OutcomeUnknownException)
                    .getNow(true);
            try {
                attempt = (mayBeStored ? lookup.apply(id) : Optional.<RawSendResult>empty())
                        .map(CompletableFuture::completedFuture)
                        .orElseGet(() -> transport.send(id, properties, body));
            } catch (TernMQException | AdminException failure) {
                attempt = CompletableFuture.failedFuture(failure);
            }
        }
    }

    /** @param lookup finds a stored message by its id */
    PipelinedSender(
            CommandContext context,
            Transport transport,
            Function<String, Optional<RawSendResult>> lookup,
            Options options) {
        this.context = context;
        this.transport = transport;
        this.lookup = lookup;
        this.ids = new MessageIds(() -> Instant.ofEpochMilli(context.clock().time()));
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
    void send(Map<String, String> properties, byte[] body) {
        inFlight.add(new InFlight(properties, body));
        inFlightBytes += body.length;
        while (inFlight.size() >= IN_FLIGHT_MAX || inFlightBytes >= IN_FLIGHT_BYTES_MAX || isOldestDone()) {
            awaitOldest();
        }
    }

    private boolean isOldestDone() {
        InFlight oldest = inFlight.peek();
        return oldest != null && oldest.attempt.isDone();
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
        inFlightBytes -= oldest.body.length;
        Optional<RawSendResult> stored = outcome(oldest);
        if (stored.isEmpty()) {
            while (stored.isEmpty()) {
                LockSupport.parkNanos(RETRY_INTERVAL_NS);
                oldest.retry();
                stored = outcome(oldest);
            }
            outageReporter.onSuccess();
            inFlight.stream()
                    .filter(later -> later.attempt.isCompletedExceptionally())
                    .forEach(InFlight::retry);
        }
        report(stored.get());
    }

    /** Returns empty if the send should be retried. */
    private Optional<RawSendResult> outcome(InFlight message) {
        try {
            return Optional.of(message.attempt.get(options.timeout().toMillis(), TimeUnit.MILLISECONDS));
        } catch (ExecutionException failed) {
            Throwable cause = failed.getCause() == null ? failed : failed.getCause();
            message.mayBeStored |= cause instanceof OutcomeUnknownException;
            return retryOrFail(message, String.valueOf(cause.getMessage()), patience(cause), failed);
        } catch (TimeoutException timedOut) {
            message.mayBeStored = true;
            String reason = "no response within " + options.timeout().toMillis() + " ms";
            return retryOrFail(message, reason, options.retryDuration(), timedOut);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            message.mayBeStored = true;
            return retryOrFail(message, "interrupted", Duration.ZERO, interrupted);
        }
    }

    private Duration patience(Throwable cause) {
        AdminException.Kind kind = cause instanceof AdminException rejection ? rejection.kind() : null;
        if (cause instanceof BusyException || kind == AdminException.Kind.BUSY) {
            return options.busyDuration();
        }
        boolean isTransient = cause instanceof OutcomeUnknownException
                || cause instanceof UnavailableException
                || kind == AdminException.Kind.UNAVAILABLE;
        return isTransient ? options.retryDuration() : Duration.ZERO;
    }

    private Optional<RawSendResult> retryOrFail(InFlight message, String reason, Duration patience, Exception cause) {
        if (outageReporter.elapsedSeconds() < patience.toSeconds()) {
            outageReporter.onFailure(reason);
            return Optional.empty();
        }
        long unknownCount = (message.mayBeStored ? 1 : 0) + drain();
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
                        .attempt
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
                            + receipt.partition() + " at offset " + receipt.offset()
                            + numberText(result));
        } else {
            progress.show(() -> String.format("%,d sent", sentCount));
        }
    }

    private static Map<String, Object> fields(RawSendResult result) {
        SendReceipt receipt = result.receipt();
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("topic", receipt.partition().topic());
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
