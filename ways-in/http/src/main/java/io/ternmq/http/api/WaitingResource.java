package io.ternmq.http.api;

import io.ternmq.broker.manage.TimedMessages;
import io.ternmq.broker.manage.Undecided;
import io.ternmq.http.call.Call;
import io.ternmq.http.call.MessageJson;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.Parameter;
import io.ternmq.http.call.Shape;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** REST resource for messages that are not visible yet: scheduled messages and pending transactions. */
public final class WaitingResource {
    private static final String TIMED = Call.BASE + "/timed-messages";
    private static final String TRANSACTIONS = Call.BASE + "/transactions";
    private static final int LIMIT_DEFAULT = 50;
    private static final Parameter<String> TOPIC = Parameter.text("topic", "Only messages for this topic.");
    private static final Parameter<Long> TRANSACTION = Parameter.count("transaction", "The transaction's id.");

    private WaitingResource() {}

    /**
     * A scheduled message.
     *
     * @param handle identifies the message; empty for a delay-level message, which cannot be changed
     */
    public record TimedJson(String handle, String topic, Instant deliverAt, MessageJson message) {
        static TimedJson of(TimedMessages.TimedMessage timed) {
            return new TimedJson(
                    timed.handle(), timed.topic(), timed.deliverAt(), MessageJson.of(timed.message(), null));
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
            @Nullable MessageJson message) {
        static TransactionJson of(Undecided.Transaction half) {
            return new TransactionJson(
                    half.id(),
                    half.producerGroup(),
                    half.checks(),
                    half.nextCheck(),
                    half.topic(),
                    half.message() == null ? null : MessageJson.of(half.message(), null));
        }
    }

    public static List<Operation> operations() {
        return List.of(
                Operation.get(TIMED, "Lists the scheduled messages that are due next.")
                        .with(TOPIC, Call.LIMIT)
                        .answers(Shape.list(TimedJson.class), WaitingResource::timed),
                Operation.get(TIMED + "/counts", "Counts scheduled messages by topic.")
                        .answers(
                                Shape.list(TimedCount.class),
                                call -> call.answerList(desk -> desk.timedMessages().counts().entrySet().stream()
                                        .map(topic -> new TimedCount(topic.getKey(), topic.getValue()))
                                        .toList())),
                Operation.delete(TIMED + "/{handle}", "Cancels a scheduled message.")
                        .noted("timer cancel", "handle")
                        .answers(
                                Shape.NOTHING,
                                call -> call.ask(
                                        desk -> {
                                            desk.timedMessages().cancel(call.path("handle"));
                                            return true;
                                        },
                                        done -> call.done())),
                Operation.post(TIMED + "/{handle}/move", "Reschedules a message, or delivers it now.")
                        .takes(MoveBody.class)
                        .noted("timer move", "handle")
                        .answers(Shape.NOTHING, WaitingResource::move),
                Operation.get(
                                TRANSACTIONS,
                                "Lists pending transactions in the order of their next check.")
                        .with(Call.LIMIT)
                        .answers(Shape.list(TransactionJson.class), WaitingResource::transactions),
                Operation.post(
                                TRANSACTIONS + "/{transaction}/commit",
                                "Commits a transaction, making its message visible to consumers.")
                        .noted("transaction commit", "transaction")
                        .answers(Shape.NOTHING, call -> decide(call, true)),
                Operation.post(TRANSACTIONS + "/{transaction}/rollback", "Rolls back a transaction, discarding its message.")
                        .noted("transaction rollback", "transaction")
                        .answers(Shape.NOTHING, call -> decide(call, false)));
    }

    private static void timed(Call call) {
        String topic = call.get(TOPIC);
        int limit = call.get(Call.LIMIT, LIMIT_DEFAULT);
        call.answerList(desk -> desk.timedMessages().next(topic, limit).stream()
                .map(TimedJson::of)
                .toList());
    }

    private static void move(Call call) {
        Instant deliverAt = call.body(MoveBody.class, MoveBody.NOW).deliverAt();
        call.ask(
                desk -> {
                    desk.timedMessages().move(call.path("handle"), deliverAt);
                    return true;
                },
                done -> call.done());
    }

    private static void transactions(Call call) {
        int limit = call.get(Call.LIMIT, LIMIT_DEFAULT);
        call.answerList(desk ->
                desk.undecided().list(limit).stream().map(TransactionJson::of).toList());
    }

    private static void decide(Call call, boolean commit) {
        long id = TRANSACTION.parse(call.path("transaction"));
        call.ask(
                desk -> {
                    desk.undecided().decide(id, commit);
                    return true;
                },
                done -> call.done());
    }
}
