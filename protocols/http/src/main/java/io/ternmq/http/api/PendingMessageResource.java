package io.ternmq.http.api;

import io.ternmq.admin.TimerAdmin;
import io.ternmq.admin.TransactionAdmin;
import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.MessageJson;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.Parameter;
import io.ternmq.http.call.ResponseSchema;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** REST resource for messages that are not visible yet: scheduled messages and pending transactions. */
public final class PendingMessageResource {
    private static final String TIMED = HttpCall.BASE + "/timed-messages";
    private static final String TRANSACTIONS = HttpCall.BASE + "/transactions";
    private static final int LIMIT_DEFAULT = 50;
    private static final Parameter<String> TOPIC = Parameter.text("topic", "Only messages for this topic.");
    private static final Parameter<Long> TRANSACTION = Parameter.count("transaction", "The transaction's id.");

    private PendingMessageResource() {}

    /**
     * A scheduled message.
     *
     * @param handle identifies the message; empty for a delay-level message, which cannot be changed
     */
    public record TimedJson(
            String handle,
            String topic,
            Instant deliverAt,
            MessageJson message,
            @Nullable String broker) {
        static TimedJson of(TimerAdmin.TimedMessage timed) {
            return new TimedJson(
                    timed.handle(),
                    timed.topic(),
                    timed.deliverAt(),
                    MessageJson.of(timed.message(), null),
                    timed.message().broker());
        }
    }

    /** The number of scheduled messages for a topic. */
    public record TimedCount(String topic, long count) {}

    /**
     * A request to reschedule a message.
     *
     * @param deliverAt the new delivery time; now by default
     */
    public record MoveBody(@Nullable Instant deliverAt) {
        static final MoveBody NOW = new MoveBody(null);
    }

    /**
     * A pending transaction.
     *
     * @param producerGroup the group that receives the transaction checks
     * @param checks the number of checks so far
     * @param topic the destination on commit
     */
    public record TransactionJson(
            long id,
            String producerGroup,
            int checks,
            Instant nextCheck,
            @Nullable String topic,
            @Nullable MessageJson message,
            @Nullable String broker) {
        static TransactionJson of(TransactionAdmin.Transaction half) {
            return new TransactionJson(
                    half.id(),
                    half.producerGroup(),
                    half.checks(),
                    half.nextCheck(),
                    half.topic(),
                    half.message() == null ? null : MessageJson.of(half.message(), null),
                    half.broker());
        }
    }

    public static List<Operation> operations() {
        return List.of(
                Operation.get(TIMED, "Lists the scheduled messages that are due next.")
                        .with(TOPIC, HttpCall.LIMIT)
                        .responds(ResponseSchema.list(TimedJson.class), PendingMessageResource::timed),
                Operation.get(TIMED + "/counts", "Counts scheduled messages by topic.")
                        .responds(
                                ResponseSchema.list(TimedCount.class),
                                httpCall -> httpCall.respondList(admin -> admin.timers().counts().entrySet().stream()
                                        .map(topic -> new TimedCount(topic.getKey(), topic.getValue()))
                                        .toList())),
                Operation.delete(TIMED + "/{handle}", "Cancels a scheduled message.")
                        .audited()
                        .responds(
                                ResponseSchema.NOTHING,
                                httpCall -> httpCall.respondNoContent(
                                        admin -> admin.timers().cancel(httpCall.path("handle")))),
                Operation.post(TIMED + "/{handle}/move", "Reschedules a message, or delivers it now.")
                        .accepts(MoveBody.class)
                        .audited()
                        .responds(ResponseSchema.NOTHING, PendingMessageResource::move),
                Operation.get(TRANSACTIONS, "Lists pending transactions in the order of their next check.")
                        .with(HttpCall.LIMIT)
                        .responds(ResponseSchema.list(TransactionJson.class), PendingMessageResource::transactions),
                Operation.post(
                                TRANSACTIONS + "/{transaction}/commit",
                                "Commits a transaction, making its message visible to consumers.")
                        .audited()
                        .responds(ResponseSchema.NOTHING, httpCall -> endTransaction(httpCall, true)),
                Operation.post(
                                TRANSACTIONS + "/{transaction}/rollback",
                                "Rolls back a transaction, discarding its message.")
                        .audited()
                        .responds(ResponseSchema.NOTHING, httpCall -> endTransaction(httpCall, false)));
    }

    private static void timed(HttpCall httpCall) {
        String topic = httpCall.get(TOPIC, "");
        int limit = httpCall.get(HttpCall.LIMIT, LIMIT_DEFAULT);
        httpCall.respondList(admin -> admin.timers().next(topic, "", limit).messages().stream()
                .map(TimedJson::of)
                .toList());
    }

    private static void move(HttpCall httpCall) {
        Instant deliverAt = httpCall.body(MoveBody.class, MoveBody.NOW).deliverAt();
        httpCall.respondNoContent(admin -> admin.timers().move(httpCall.path("handle"), deliverAt));
    }

    private static void transactions(HttpCall httpCall) {
        int limit = httpCall.get(HttpCall.LIMIT, LIMIT_DEFAULT);
        httpCall.respondList(admin -> admin.transactions().list(limit).stream()
                .map(TransactionJson::of)
                .toList());
    }

    private static void endTransaction(HttpCall httpCall, boolean commit) {
        long id = TRANSACTION.parse(httpCall.path("transaction"));
        httpCall.respondNoContent(admin -> {
            if (commit) {
                admin.transactions().commit(id);
            } else {
                admin.transactions().rollBack(id);
            }
        });
    }
}
