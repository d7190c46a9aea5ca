package io.ternmq.http.api;

import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.Page;
import io.ternmq.admin.TimerAdmin;
import io.ternmq.admin.TransactionAdmin;
import io.ternmq.admin.common.DelayedScan;
import io.ternmq.admin.common.FirstItems;
import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.MessageJson;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.Parameter;
import io.ternmq.http.call.ProblemException;
import io.ternmq.http.call.RequiredRole;
import io.ternmq.http.call.ResponseSchema;
import java.time.Instant;
import java.util.List;
import java.util.function.BiConsumer;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;

/** REST resource for messages that are not visible yet: scheduled messages and pending transactions. */
public final class PendingMessageResource {
    private static final String TIMED = HttpCall.BASE + "/timed-messages";
    private static final String TRANSACTIONS = HttpCall.BASE + "/transactions";
    /** A caller that means "now" may have a clock that is this far behind. */
    private static final long CLOCK_SKEW_MS_MAX = 60_000;

    private static final Parameter<String> TOPIC = Parameter.filter("topic", "Only messages for this topic.");
    private static final Parameter<String> TEXT = Parameter.filter("text", "Only messages with this id or key.");
    private static final Parameter<Long> TRANSACTION = Parameter.count("transaction", "The transaction's id.");

    private PendingMessageResource() {}

    public record TimedJson(
            String handle,
            String topic,
            Instant deliverAt,
            MessageJson message,
            @Nullable String broker) {
        static TimedJson of(TimerAdmin.TimedMessage timed, MessageDecoding decoding) {
            return new TimedJson(
                    timed.handle(),
                    timed.topic(),
                    timed.deliverAt(),
                    decoding.json(timed.message(), null),
                    timed.message().broker());
        }
    }

    public record TimedCount(String topic, long count) {}

    public record MoveBody(@Nullable Instant deliverAt) {
        static final MoveBody NOW = new MoveBody(null);
    }

    public record TransactionJson(
            long id,
            String producerGroup,
            int checks,
            Instant nextCheck,
            @Nullable String topic,
            @Nullable MessageJson message,
            @Nullable String broker) {
        static TransactionJson of(TransactionAdmin.Transaction half, MessageDecoding decoding) {
            return new TransactionJson(
                    half.id(),
                    half.producerGroup(),
                    half.checks(),
                    half.nextCheck(),
                    half.topic(),
                    half.message() == null ? null : decoding.json(half.message(), null),
                    half.broker());
        }
    }

    public static List<Operation> operations(EpochClock clock) {
        return List.of(
                Operation.get(TIMED, "Lists the scheduled messages that are due next.")
                        .with(TOPIC, HttpCall.LIMIT)
                        .requires(RequiredRole.LOGIN)
                        .responds(
                                ResponseSchema.first(TimedJson.class),
                                MessageDecoding.responding(PendingMessageResource::timed)),
                Operation.get(
                                TIMED + "/all",
                                "Pages through all scheduled messages, in no particular order. A page before the last may be short or empty, and a message may be repeated.")
                        .with(TOPIC, TEXT, HttpCall.CURSOR, HttpCall.LIMIT)
                        .requires(RequiredRole.LOGIN)
                        .responds(
                                ResponseSchema.page(TimedJson.class),
                                MessageDecoding.responding(PendingMessageResource::allTimed)),
                Operation.get(TIMED + "/counts", "Counts scheduled messages by topic.")
                        .requires(RequiredRole.LOGIN)
                        .returnsList(
                                TimedCount.class,
                                (call, admin) -> admin.timers().counts().entrySet().stream()
                                        .map(topic -> new TimedCount(topic.getKey(), topic.getValue()))
                                        .toList()),
                Operation.get(
                                HttpCall.BASE + "/topics/{topic}/timed-messages/{id}",
                                "Shows a scheduled message with its whole body, by its message id.")
                        .requires(RequiredRole.LOGIN)
                        .responds(TimedJson.class, MessageDecoding.responding(PendingMessageResource::get)),
                Operation.delete(TIMED + "/{handle}", "Cancels a scheduled message.")
                        .audited()
                        .requires(RequiredRole.LOGIN)
                        .returnsNothing((call, admin) -> admin.timers().cancel(call.path("handle"))),
                Operation.post(TIMED + "/{handle}/move", "Reschedules a message, or delivers it now.")
                        .accepts(MoveBody.class)
                        .audited()
                        .requires(RequiredRole.LOGIN)
                        .responds(ResponseSchema.NOTHING, call -> move(call, clock)),
                Operation.get(TRANSACTIONS, "Lists pending transactions in the order of their next check.")
                        .with(HttpCall.LIMIT)
                        .requires(RequiredRole.LOGIN)
                        .responds(
                                ResponseSchema.first(TransactionJson.class),
                                MessageDecoding.responding(PendingMessageResource::transactions)),
                Operation.post(
                                TRANSACTIONS + "/{transaction}/commit",
                                "Commits a transaction, making its message visible to consumers.")
                        .audited()
                        .requires(RequiredRole.LOGIN)
                        .responds(ResponseSchema.NOTHING, call -> end(call, TransactionAdmin::commit)),
                Operation.post(
                                TRANSACTIONS + "/{transaction}/rollback",
                                "Rolls back a transaction, discarding its message.")
                        .audited()
                        .requires(RequiredRole.LOGIN)
                        .responds(ResponseSchema.NOTHING, call -> end(call, TransactionAdmin::rollBack)));
    }

    private static FirstItems<TimedJson> timed(HttpCall call, AdminAreas admin, MessageDecoding decoding) {
        return FirstItems.ofDelayed(call.page().limit(), count -> admin.timers().next(call.get(TOPIC, ""), "", count))
                .map(timed -> TimedJson.of(timed, decoding));
    }

    private static Page<TimedJson> allTimed(HttpCall call, AdminAreas admin, MessageDecoding decoding) {
        String text = call.get(TEXT);
        Page<TimerAdmin.TimedMessage> page = DelayedScan.page(admin.timers(), call.get(TOPIC, ""), call.page());
        return (text == null ? page : DelayedScan.matching(page, text)).map(timed -> TimedJson.of(timed, decoding));
    }

    private static TimedJson get(HttpCall call, AdminAreas admin, MessageDecoding decoding) {
        return TimedJson.of(admin.timers().get(call.path("topic"), call.path("id")), decoding);
    }

    /** The operation itself accepts a past time, because that is how the Java API asks for delivery now. */
    private static void move(HttpCall call, EpochClock clock) {
        Instant deliverAt = call.body(MoveBody.class, MoveBody.NOW).deliverAt();
        if (deliverAt != null && deliverAt.isBefore(Instant.ofEpochMilli(clock.time() - CLOCK_SKEW_MS_MAX))) {
            throw ProblemException.invalid(
                    "deliverAt", deliverAt.toString(), "a time in the future, or none to deliver the message now");
        }
        call.respondNoContent(admin -> admin.timers().move(call.path("handle"), deliverAt));
    }

    private static FirstItems<TransactionJson> transactions(HttpCall call, AdminAreas admin, MessageDecoding decoding) {
        return FirstItems.of(call.page().limit(), admin.transactions()::list)
                .map(half -> TransactionJson.of(half, decoding));
    }

    private static void end(HttpCall call, BiConsumer<TransactionAdmin, Long> decision) {
        long id = TRANSACTION.parse(call.path("transaction"));
        call.respondNoContent(admin -> decision.accept(admin.transactions(), id));
    }
}
