package io.ternmq.server.cli;

import io.ternmq.OutcomeUnknownException;
import io.ternmq.SendReceipt;
import io.ternmq.TernMQException;
import io.ternmq.UnavailableException;
import io.ternmq.client.json.JsonText;
import io.ternmq.client.send.Stored;
import io.ternmq.server.client.Outage;
import io.ternmq.server.client.OutgoingMessage;
import io.ternmq.server.client.QueueAccess;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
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
 * Sends messages with several in flight. While the server is unavailable, a message is retried with the same id. Not
 * thread-safe.
 */
final class Publication {

    private static final int UNDER_WAY_MAX = 256;
    /** In text mode, this many messages are printed individually; after that only the count. */
    private static final int SHOWN_MAX = 20;

    private static final long TRY_AGAIN_NS = 500_000_000;

    private final CommandContext context;
    private final Function<OutgoingMessage, QueueAccess.Letter> sender;
    private final Terms terms;
    private final ProgressLine progress;
    private final Outage outage;
    private final Queue<UnderWay> underWay = new ArrayDeque<>();
    private final long startNs;
    private long sentCount;

    /**
     * @param timeout the timeout of one attempt
     * @param patience how long to retry while the server is unavailable; may be zero
     * @param json whether to print JSON
     */
    record Terms(Duration timeout, Duration patience, boolean json) {}

    private record UnderWay(QueueAccess.Letter message, CompletableFuture<Stored> answer) {}

    Publication(CommandContext context, Function<OutgoingMessage, QueueAccess.Letter> sender, Terms terms) {
        this.context = context;
        this.sender = sender;
        this.terms = terms;
        this.progress = new ProgressLine(context.console(), context.nanoClock());
        this.outage = new Outage(this::notice, context.nanoClock());
        this.startNs = context.nanoClock().nanoTime();
    }

    private void notice(String text) {
        progress.clear();
        context.console().err().println("tern pub: " + text);
        context.console().err().flush();
    }

    /** @throws TernMQException if an earlier message was rejected */
    void send(OutgoingMessage message) {
        QueueAccess.Letter letter = sender.apply(message);
        underWay.add(new UnderWay(letter, letter.send()));
        while (underWay.size() >= UNDER_WAY_MAX || isOldestDone()) {
            awaitOldest();
        }
    }

    private boolean isOldestDone() {
        UnderWay oldest = underWay.peek();
        return oldest != null && oldest.answer().isDone();
    }

    /** Waits for all in-flight sends and prints their results. */
    void settle() {
        while (!underWay.isEmpty()) {
            awaitOldest();
        }
        context.console().out().flush();
    }

    /** Flushes and prints the summary. */
    void finish() {
        settle();
        progress.clear();
        if (!terms.json() && sentCount != 1) {
            double seconds = (context.nanoClock().nanoTime() - startNs) / 1e9;
            context.console().out().printf("sent %,d messages in %.1f s%n", sentCount, seconds);
        }
        context.console().out().flush();
    }

    private void awaitOldest() {
        UnderWay oldest = underWay.remove();
        Optional<Stored> stored = outcome(oldest.answer());
        if (stored.isEmpty()) {
            while (stored.isEmpty()) {
                LockSupport.parkNanos(TRY_AGAIN_NS);
                stored = outcome(oldest.message().sendUnlessStored());
            }
            outage.isOver();
            sendFailedOnesAgain();
        }
        report(stored.get());
    }

    /** Retries the later sends, which failed during the outage that just ended. */
    private void sendFailedOnesAgain() {
        for (int i = underWay.size(); i > 0; i--) {
            UnderWay next = underWay.remove();
            boolean failed = next.answer().isCompletedExceptionally();
            underWay.add(failed ? new UnderWay(next.message(), next.message().sendUnlessStored()) : next);
        }
    }

    /** Returns empty if the send should be retried. */
    private Optional<Stored> outcome(CompletableFuture<Stored> answer) {
        try {
            return Optional.of(answer.get(terms.timeout().toMillis(), TimeUnit.MILLISECONDS));
        } catch (ExecutionException failed) {
            Throwable cause = failed.getCause() == null ? failed : failed.getCause();
            boolean mayWorkLater = cause instanceof UnavailableException || cause instanceof OutcomeUnknownException;
            return againOrGiveUp(String.valueOf(cause.getMessage()), mayWorkLater, failed);
        } catch (TimeoutException late) {
            return againOrGiveUp("no response within " + terms.timeout().toMillis() + " ms", true, late);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return againOrGiveUp("interrupted", false, interrupted);
        }
    }

    private Optional<Stored> againOrGiveUp(String why, boolean mayWorkLater, Exception cause) {
        if (mayWorkLater && outage.secondsSoFar() < terms.patience().toSeconds()) {
            outage.failed(why);
            return Optional.empty();
        }
        progress.clear();
        String sent = sentCount == 0 ? "" : " (after " + sentCount + " messages that are stored)";
        throw new UnavailableException(why + sent, cause);
    }

    private void report(Stored stored) {
        SendReceipt receipt = stored.receipt();
        sentCount++;
        if (terms.json()) {
            context.console().out().println(JsonText.line(fields(stored)));
        } else if (sentCount <= SHOWN_MAX) {
            context.console()
                    .out()
                    .println("sent " + receipt.id() + " to " + receipt.partition() + " at offset " + receipt.offset());
        } else {
            progress.show(() -> String.format("%,d sent", sentCount));
        }
    }

    private static Map<String, Object> fields(Stored stored) {
        SendReceipt receipt = stored.receipt();
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("topic", receipt.partition().topic());
        fields.put("broker", receipt.partition().broker());
        fields.put("queue", receipt.partition().id());
        fields.put("offset", receipt.offset());
        fields.put("id", receipt.id());
        fields.put("offsetId", stored.offsetId());
        receipt.recallHandle().ifPresent(handle -> fields.put("recallHandle", handle));
        return fields;
    }
}
