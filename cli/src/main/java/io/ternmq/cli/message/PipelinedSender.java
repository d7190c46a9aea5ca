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
import java.util.List;
import java.util.Map;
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

    private static final int WINDOW_MIN = 256;
    private static final int WINDOW_MAX = 8_192;

    /**
     * Each shared send that ends within this time widens the window, and any other narrows it. A wide window on a slow
     * or throttled connection would make sends time out.
     */
    private static final long PROMPT_NS = 250_000_000;

    /** Well below a server's limit for sends in flight, because a message that is rejected as busy is overtaken. */
    private static final long IN_FLIGHT_BYTES_MAX = 4 << 20;
    /** In text mode, this many messages are printed individually; after that only the count. */
    private static final int SHOWN_MAX = 20;

    private static final long RETRY_INTERVAL_NS = 500_000_000;

    private final CommandContext context;
    private final Transport transport;
    private final Function<List<String>, Map<String, RawSendResult>> lookup;
    private final MessageIds ids;
    private final Options options;
    private final ProgressLine progress;
    private final OutageReporter outageReporter;
    private final Queue<InFlight> inFlight = new ArrayDeque<>();
    private final long startNs;
    private int window = WINDOW_MIN;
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

        /** Returns whether {@link #sendShared} is any faster for a message with these properties. */
        default boolean canShare(Map<String, String> properties) {
            return false;
        }

        /** Sends a message in one request with others. The result may have nothing but the receipt. */
        default CompletableFuture<RawSendResult> sendShared(String id, Map<String, String> properties, byte[] body) {
            return send(id, properties, body);
        }
    }

    private final class InFlight {
        final String id;
        final Map<String, String> properties;
        final byte[] body;
        final long bytes;
        final boolean isShared;
        final long beganNs = context.nanoClock().nanoTime();
        CompletableFuture<RawSendResult> attempt;

        /** Whether an attempt has ended without an outcome. */
        boolean mayBeStored;

        InFlight(Map<String, String> withId, byte[] body) {
            String givenId = withId.get(PropertyNames.UNIQUE_KEY);
            this.id = givenId == null ? ids.next() : givenId;
            this.properties = givenId == null ? withId : new LinkedHashMap<>(withId);
            if (givenId != null) {
                properties.remove(PropertyNames.UNIQUE_KEY);
            }
            this.body = body;
            this.bytes = body.length + length(properties);
            boolean isShown = options.json() || sentCount + inFlight.size() < SHOWN_MAX;
            this.isShared = !isShown && transport.canShare(properties);
            this.attempt = send();
        }

        CompletableFuture<RawSendResult> send() {
            return isShared ? transport.sendShared(id, properties, body) : transport.send(id, properties, body);
        }

        void noteLastAttempt() {
            mayBeStored |= attempt.handle((sent, failure) ->
                            failure == null || Awaiting.cause(failure) instanceof OutcomeUnknownException)
                    .getNow(true);
        }
    }

    private static long length(Map<String, String> properties) {
        long chars = 0;
        for (Map.Entry<String, String> property : properties.entrySet()) {
            chars += (long) property.getKey().length() + property.getValue().length();
        }
        return chars;
    }

    /** @param lookup returns the stored messages among those with these ids */
    PipelinedSender(
            CommandContext context,
            Transport transport,
            Function<List<String>, Map<String, RawSendResult>> lookup,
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
        var message = new InFlight(properties, body);
        inFlight.add(message);
        inFlightBytes += message.bytes;
        while (inFlight.size() >= window || inFlightBytes >= IN_FLIGHT_BYTES_MAX || isOldestDone()) {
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
        inFlightBytes -= oldest.bytes;
        Optional<RawSendResult> stored = outcome(oldest);
        if (stored.isEmpty()) {
            while (stored.isEmpty()) {
                LockSupport.parkNanos(RETRY_INTERVAL_NS);
                retry(List.of(oldest));
                stored = outcome(oldest);
            }
            outageReporter.onSuccess();
            retry(inFlight.stream()
                    .filter(later -> later.attempt.isCompletedExceptionally())
                    .toList());
        }
        boolean isPrompt = oldest.isShared && context.nanoClock().nanoTime() - oldest.beganNs < PROMPT_NS;
        window = isPrompt ? Math.min(WINDOW_MAX, window + 1) : Math.max(WINDOW_MIN, window - 1);
        report(stored.get());
    }

    /** Sends the messages again, except those for which a lookup shows that an earlier attempt did store them. */
    private void retry(List<InFlight> messages) {
        messages.forEach(InFlight::noteLastAttempt);
        List<String> doubtful = messages.stream()
                .filter(message -> message.mayBeStored)
                .map(message -> message.id)
                .toList();
        Map<String, RawSendResult> found;
        try {
            found = doubtful.isEmpty() ? Map.of() : lookup.apply(doubtful);
        } catch (TernMQException | AdminException failure) {
            messages.forEach(message -> message.attempt = CompletableFuture.failedFuture(failure));
            return;
        }
        for (InFlight message : messages) {
            RawSendResult stored = message.mayBeStored ? found.get(message.id) : null;
            try {
                message.attempt = stored == null ? message.send() : CompletableFuture.completedFuture(stored);
            } catch (TernMQException | AdminException failure) {
                message.attempt = CompletableFuture.failedFuture(failure);
            }
        }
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
