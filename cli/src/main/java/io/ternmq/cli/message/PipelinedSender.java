package io.ternmq.cli.message;

import io.ternmq.BusyException;
import io.ternmq.OutcomeUnknownException;
import io.ternmq.Partition;
import io.ternmq.SendReceipt;
import io.ternmq.TernMQException;
import io.ternmq.UnavailableException;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.MessageKeys;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.terminal.OutageReporter;
import io.ternmq.cli.terminal.ProgressLine;
import io.ternmq.client.json.JsonText;
import io.ternmq.engine.RawSendResult;
import io.ternmq.protocol.message.BinaryFields;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.runtime.message.Awaiting;
import io.ternmq.runtime.message.MessageIds;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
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
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sends messages with several requests in flight. While the server is busy or unavailable, a request is retried with the
 * same ids. Not thread-safe.
 */
final class PipelinedSender {
    /** The window is the number of messages in flight. */
    private static final int WINDOW_MIN = 256;

    private static final int WINDOW_MAX = 8_192;

    /**
     * Each list that ends within this time widens the window, and any other send narrows it. A wide window on a slow
     * or throttled connection would make sends time out.
     */
    private static final long PROMPT_NS = 250_000_000;

    private static final int LIST_COUNT_MAX = 1_024;

    /** Well below a server's limit for one request. */
    private static final int LIST_BYTES_MAX = 256 << 10;

    /** What a message adds to a list besides its properties and its body, mainly the id. */
    private static final int LISTED_BYTES = 64;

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
    private final Set<String> keysInFlight = new HashSet<>();
    private final long startNs;

    /** The messages that wait to be sent as lists. They have the same key, or none. */
    private final List<Outgoing> gathered = new ArrayList<>();

    private Traits traits;
    private int gatheredBytes;
    private int largestBytes;
    private int listCount;
    private int window = WINDOW_MIN;
    private long givenCount;
    private long sentCount;
    private long duplicateCount;
    private int inFlightCount;
    private long inFlightBytes;

    /**
     * @param timeout the timeout of one attempt
     * @param retryDuration how long to retry while the server is unavailable; may be zero
     * @param busyDuration how long to retry while the server is busy
     * @param isOrdered whether messages with the same key must be stored in order. Each key then has only one request
     *     in flight, because a later one could succeed while an earlier one has to be repeated.
     */
    record Options(Duration timeout, Duration retryDuration, Duration busyDuration, boolean json, boolean isOrdered) {}

    /**
     * @param properties under their wire names, without the id
     * @param hasOwnId whether the user has given the id, so that an earlier command may have sent it
     * @param target null for the partition that its key selects
     */
    @SuppressWarnings("ArrayRecordComponent") // messages are never compared
    record Outgoing(
            String id,
            Map<String, String> properties,
            byte[] body,
            boolean hasOwnId,
            @Nullable Partition target) {}

    /** Makes one attempt to send. */
    interface Transport {
        CompletableFuture<RawSendResult> send(Outgoing message);

        /** Returns whether {@link #sendList} takes messages with these properties. */
        default boolean canList(Map<String, String> properties) {
            return false;
        }

        /** Returns the number of partitions that consecutive lists without a key go to in turn. */
        default int partitionCount() {
            return 1;
        }

        /** Stores all messages in one partition, or none. The result has nothing but the receipt of the last. */
        default CompletableFuture<RawSendResult> sendList(List<Outgoing> messages) {
            throw new UnsupportedOperationException("lists");
        }
    }

    /**
     * What follows from a message's properties, which most messages share.
     *
     * @param key what selects the partition; empty if nothing does
     */
    private record Traits(Map<String, String> properties, String key, int bytes, boolean canList) {}

    /** One request. */
    private final class InFlight {
        final List<Outgoing> messages;
        final String key;
        final long bytes;
        final long beganNs = context.nanoClock().nanoTime();
        CompletableFuture<RawSendResult> attempt;

        /** Whether an attempt has ended without an outcome. */
        boolean mayBeStored;

        InFlight(List<Outgoing> messages, String key, long bytes) {
            this.messages = messages;
            this.key = key;
            this.bytes = bytes;
            this.attempt = send();
        }

        /** A list is stored atomically, so this message stands for all. */
        Outgoing last() {
            return messages.get(messages.size() - 1);
        }

        CompletableFuture<RawSendResult> send() {
            return messages.size() > 1 ? transport.sendList(messages) : transport.send(last());
        }

        void noteLastAttempt() {
            mayBeStored |= attempt.handle((sent, failure) ->
                            failure == null || Awaiting.cause(failure) instanceof OutcomeUnknownException)
                    .getNow(true);
        }
    }

    private static Traits traits(Map<String, String> properties, Transport transport) {
        String key = Stream.concat(
                        Stream.of(properties.get(PropertyNames.SHARDING_KEY), BinaryFields.storedKey(properties::get)),
                        MessageKeys.split(properties.get(PropertyNames.KEYS)).stream())
                .filter(Objects::nonNull)
                .findFirst()
                .orElse("");
        return new Traits(properties, key, LISTED_BYTES + length(properties), transport.canList(properties));
    }

    private static int length(Map<String, String> properties) {
        int chars = 0;
        for (Map.Entry<String, String> property : properties.entrySet()) {
            chars += property.getKey().length() + property.getValue().length();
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
        this.ids = new MessageIds(new InstantSource() {
            @Override
            public Instant instant() {
                return Instant.ofEpochMilli(millis());
            }

            @Override
            public long millis() {
                return context.clock().time();
            }
        });
        this.traits = traits(Map.of(), transport);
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
        send(properties, body, null);
    }

    /** @param target null for the partition that its key selects */
    @SuppressWarnings("ReferenceEquality") // other properties only cost time
    void send(Map<String, String> properties, byte[] body, @Nullable Partition target) {
        if (properties != traits.properties()) {
            Traits next = traits(properties, transport);
            if (!next.canList() || !next.key().equals(traits.key())) {
                sendGathered();
            }
            traits = next;
        }
        Outgoing message = withId(properties, body, target);
        int bytes = traits.bytes() + body.length;
        boolean isShown = ++givenCount <= SHOWN_MAX || options.json();
        if (isShown || target != null || !traits.canList()) {
            start(List.of(message), bytes);
        } else {
            gather(message, bytes);
        }
    }

    private Outgoing withId(Map<String, String> properties, byte[] body, @Nullable Partition target) {
        String givenId = properties.isEmpty() ? null : properties.get(PropertyNames.UNIQUE_KEY);
        if (givenId == null) {
            return new Outgoing(ids.next(), properties, body, false, target);
        }
        Map<String, String> others = new LinkedHashMap<>(properties);
        others.remove(PropertyNames.UNIQUE_KEY);
        return new Outgoing(givenId, others, body, true, target);
    }

    private void gather(Outgoing message, int bytes) {
        if (!gathered.isEmpty()
                && (gathered.size() / listCount + 1L) * Math.max(largestBytes, bytes) > LIST_BYTES_MAX) {
            sendGathered();
        }
        if (gathered.isEmpty()) {
            listCount = traits.key().isEmpty() ? transport.partitionCount() : 1;
        }
        gathered.add(message);
        gatheredBytes += bytes;
        largestBytes = Math.max(largestBytes, bytes);
        int count = gathered.size();
        boolean isFull = count >= window / 2 || count / listCount >= LIST_COUNT_MAX;
        if ((isFull && count % listCount == 0) || gatheredBytes >= IN_FLIGHT_BYTES_MAX / 2) {
            sendGathered();
        }
    }

    /** Deals the messages out to the lists, so that the partitions get as many as they would from single sends. */
    private void sendGathered() {
        Outgoing[] all = gathered.toArray(new Outgoing[0]);
        long bytes = gatheredBytes;
        gathered.clear();
        gatheredBytes = 0;
        largestBytes = 0;
        for (int first = 0; first < Math.min(listCount, all.length); first++) {
            List<Outgoing> list = new ArrayList<>(all.length / listCount + 1);
            for (int i = first; i < all.length; i += listCount) {
                list.add(all[i]);
            }
            start(list, bytes * list.size() / all.length);
        }
    }

    private void start(List<Outgoing> messages, long bytes) {
        String key = options.isOrdered() ? traits.key() : "";
        while (keysInFlight.contains(key)) {
            awaitOldest();
        }
        inFlight.add(new InFlight(messages, key, bytes));
        if (!key.isEmpty()) {
            keysInFlight.add(key);
        }
        inFlightCount += messages.size();
        inFlightBytes += bytes;
        while (inFlightCount >= window || inFlightBytes >= IN_FLIGHT_BYTES_MAX || isOldestDone()) {
            awaitOldest();
        }
    }

    private boolean isOldestDone() {
        InFlight oldest = inFlight.peek();
        return oldest != null && oldest.attempt.isDone();
    }

    /** Sends all messages, waits for them and prints their results. */
    void flush() {
        flushWhile(() -> true);
    }

    /** Like {@link #flush}, but stops waiting once there is other work. */
    void flushWhile(BooleanSupplier isIdle) {
        sendGathered();
        while (!inFlight.isEmpty() && isIdle.getAsBoolean()) {
            awaitOldest();
        }
        context.out().flush();
    }

    void finish() {
        flush();
        progress.clear();
        if (options.json() && duplicateCount > 0) {
            notice(duplicateCount + " of " + givenCount
                    + " messages were not stored, because their ids are duplicates");
        }
        if (!options.json() && givenCount != 1) {
            double seconds = (context.nanoClock().nanoTime() - startNs) / 1e9;
            context.out().printf("sent %,d messages in %.1f s%n", sentCount, seconds);
        }
        context.out().flush();
    }

    private void awaitOldest() {
        InFlight oldest = inFlight.remove();
        int count = oldest.messages.size();
        inFlightCount -= count;
        inFlightBytes -= oldest.bytes;
        keysInFlight.remove(oldest.key);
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
        boolean isPrompt = count > 1 && context.nanoClock().nanoTime() - oldest.beganNs < PROMPT_NS;
        window = isPrompt ? Math.min(WINDOW_MAX, window + count) : Math.max(WINDOW_MIN, window - count);
        report(stored.get(), oldest);
    }

    /** Sends the messages again, except those for which a lookup shows that an earlier attempt did store them. */
    private void retry(List<InFlight> messages) {
        messages.forEach(InFlight::noteLastAttempt);
        List<String> doubtful = messages.stream()
                // The original of a dead letter has the same id, and proves nothing.
                .filter(message ->
                        message.mayBeStored && !message.last().properties().containsKey(PropertyNames.REDRIVEN_FROM))
                .map(message -> message.last().id())
                .toList();
        Map<String, RawSendResult> found;
        try {
            found = doubtful.isEmpty() ? Map.of() : lookup.apply(doubtful);
        } catch (TernMQException | AdminException failure) {
            messages.forEach(message -> message.attempt = CompletableFuture.failedFuture(failure));
            return;
        }
        for (InFlight message : messages) {
            RawSendResult stored =
                    message.mayBeStored ? found.get(message.last().id()) : null;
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
        long unknownCount = (message.mayBeStored ? message.messages.size() : 0) + drain();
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
            InFlight next = inFlight.remove();
            int count = next.messages.size();
            try {
                report(next.attempt.get(deadlineNs - context.nanoClock().nanoTime(), TimeUnit.NANOSECONDS), next);
            } catch (ExecutionException failed) {
                unknownCount += failed.getCause() instanceof OutcomeUnknownException ? count : 0;
            } catch (TimeoutException timedOut) {
                unknownCount += count;
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                unknownCount += count;
            }
        }
        return unknownCount;
    }

    private void report(RawSendResult result, InFlight request) {
        SendReceipt receipt = result.receipt();
        int count = request.messages.size();
        // Any other id can only repeat an earlier attempt of this command.
        boolean isDuplicate = result.isDuplicate() && request.last().hasOwnId();
        sentCount += isDuplicate ? 0 : count;
        duplicateCount += isDuplicate ? count : 0;
        if (options.json()) {
            Map<String, Object> fields = fields(result);
            if (isDuplicate) {
                fields.put("duplicate", true);
            }
            context.out().println(JsonText.line(fields));
        } else if (isDuplicate) {
            context.out()
                    .println("not stored: " + receipt.id() + " is a duplicate of the message in " + receipt.partition()
                            + " at offset " + receipt.offset() + numberText(result));
        } else if (sentCount <= SHOWN_MAX && count == 1) {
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
