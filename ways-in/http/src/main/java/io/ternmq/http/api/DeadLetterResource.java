package io.ternmq.http.api;

import io.ternmq.broker.manage.DeadLetters;
import io.ternmq.broker.manage.Jobs;
import io.ternmq.broker.manage.MessageQuery;
import io.ternmq.broker.manage.Page;
import io.ternmq.http.call.BodyText;
import io.ternmq.http.call.Call;
import io.ternmq.http.call.MessageJson;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.Parameter;
import io.ternmq.http.call.Problem;
import io.ternmq.http.call.ProblemException;
import io.ternmq.http.call.RawJson;
import io.ternmq.http.call.Shape;
import io.ternmq.protocol.message.PropertyNames;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Messages that groups could not consume, and the jobs that send many of them again. */
public final class DeadLetterResource {
    private static final String OF_GROUP = Call.BASE + "/groups/{group}/dead-letters";
    private static final int RATE_DEFAULT = 100;

    /** The most ids that one redrive request may name. */
    public static final int IDS_MAX = 1_000;

    private static final Parameter<MessageResource.Order> ORDER =
            Parameter.oneOf("order", MessageResource.Order.class, "Which come first; the newest when it is not given.");
    private static final Parameter<String> GROUP = Parameter.text("group", "Only dead letters of this group.");
    private static final Parameter<String> TAG = Parameter.text("tag", "Only messages that have this tag.");
    private static final Parameter<String> SQL =
            Parameter.text("sql", "Only messages whose properties meet this SQL92 expression.");
    private static final Parameter<String> TEXT =
            Parameter.text("text", "Only messages whose body contains this text.");

    private static final Parameter<Long> JOB = Parameter.count("job", "The job's id.");

    private DeadLetterResource() {}

    /**
     * A dead letter.
     *
     * @param message as it is kept
     * @param originTopic where it came from
     * @param group whose it is
     * @param reason why it failed the last time, as its consumer's client says
     * @param redriven whether it was sent again
     */
    public record DeadLetterJson(
            MessageJson message,
            String group,
            @Nullable String originTopic,
            @Nullable String reason,
            boolean redriven) {
        static DeadLetterJson of(DeadLetters.DeadLetter dead, BodyText.@Nullable Encoding encoding) {
            return new DeadLetterJson(
                    MessageJson.of(dead.message(), encoding),
                    dead.group(),
                    dead.originTopic(),
                    dead.message().properties().get(PropertyNames.FAILURE),
                    dead.isRedriven());
        }
    }

    /**
     * What is changed of a message that is sent again; what is not given stays.
     *
     * @param topic another topic than it came from
     * @param body another body
     * @param encoding what that body is
     * @param properties more, by name; an empty value takes one away
     */
    public record EditBody(
            @Nullable String topic,
            @Nullable RawJson body,
            BodyText.@Nullable Encoding encoding,
            @Nullable Map<String, String> properties) {
        static final EditBody NOTHING = new EditBody(null, null, null, null);

        DeadLetters.Edit edit() {
            return new DeadLetters.Edit(topic, body == null ? null : BodyText.bytes(body, encoding), properties);
        }
    }

    /**
     * How they are sent again.
     *
     * @param perSecond so many at most; 100 when it is not given
     * @param ids of these only, in this order; all that were not sent again yet when it is not given
     */
    public record RedriveBody(
            @Nullable Integer perSecond, @Nullable List<String> ids) {
        static final RedriveBody DEFAULT = new RedriveBody(null, null);
    }

    /** @return what callers can do */
    public static List<Operation> operations() {
        return List.of(
                Operation.get(Call.BASE + "/dead-letters", "Lists the groups that have dead letters, with how many.")
                        .answers(
                                Shape.list(DeadLetters.Summary.class),
                                call -> call.answerList(
                                        desk -> desk.deadLetters().summaries())),
                Operation.get(
                                Call.BASE + "/dead-letters/messages",
                                "Looks through the dead letters of all groups, the newest first.")
                        .with(GROUP, TAG, SQL, TEXT, MessageResource.ENCODING, Call.CURSOR, Call.LIMIT)
                        .answers(Shape.page(DeadLetterJson.class), DeadLetterResource::search),
                Operation.get(
                                Call.BASE + "/dead-letters/export",
                                "Writes the dead letters of all groups, or of one, into a file, the newest first.")
                        .with(GROUP, TAG, SQL, TEXT, Export.FORMAT, Export.COUNT_MAX)
                        .answers(Export.SHAPE, call -> {
                            String group = call.get(GROUP);
                            MessageQuery.Filter filter = filter(call);
                            new Export(
                                            call,
                                            new Export.Listing(
                                                    "/dead-letters/messages",
                                                    "",
                                                    List.of(GROUP, TAG, SQL, TEXT),
                                                    Map.of()),
                                            (desk, page) -> desk.deadLetters()
                                                    .search(group, filter, page)
                                                    .map(DeadLetters.DeadLetter::message))
                                    .start("dead-letters");
                        }),
                Operation.get(OF_GROUP, "Looks through the dead letters of a group.")
                        .with(
                                ORDER,
                                TAG,
                                SQL,
                                TEXT,
                                MessageResource.BODY_MAX,
                                MessageResource.ENCODING,
                                Call.CURSOR,
                                Call.LIMIT)
                        .answers(Shape.page(DeadLetterJson.class), DeadLetterResource::list),
                Operation.get(OF_GROUP + "/{id}", "Shows a dead letter.")
                        .with(MessageResource.ENCODING)
                        .answers(Shape.of(DeadLetterJson.class), DeadLetterResource::get),
                Operation.post(
                                OF_GROUP + "/{id}/redrive",
                                "Sends a dead letter to the topic that it came from again, with the changes that the"
                                        + " request names.")
                        .takes(EditBody.class)
                        .noted("dlq redrive", "group")
                        .answers(Shape.of(DeadLetterJson.class), DeadLetterResource::redrive),
                Operation.post(
                                OF_GROUP + "/redrive",
                                "Begins to send dead letters of a group again: some, or all that were not yet. The"
                                        + " answer is a job, which tells how far it has come.")
                        .takes(RedriveBody.class)
                        .noted("dlq redrive", "group")
                        .answers(Shape.of(Jobs.Job.class), DeadLetterResource::redriveAll),
                Operation.delete(OF_GROUP, "Deletes all dead letters of a group.")
                        .noted("dlq purge", "group")
                        .answers(
                                Shape.of(DeadLetters.Summary.class),
                                call -> call.answer(desk -> desk.deadLetters().purge(call.path("group")))),
                Operation.get(Call.BASE + "/jobs", "Lists the jobs that run or ended lately.")
                        .answers(
                                Shape.list(Jobs.Job.class),
                                call -> call.answerList(desk -> desk.jobs().list())),
                Operation.get(Call.BASE + "/jobs/{job}", "Shows how far a job has come.")
                        .answers(Shape.of(Jobs.Job.class), call -> {
                            long id = JOB.parse(call.path("job"));
                            call.answer(desk -> desk.jobs().get(id));
                        }),
                Operation.get(Call.BASE + "/jobs/{job}/outcomes", "Lists what became of each step, the first 1,000.")
                        .answers(Shape.list(Jobs.StepOutcome.class), call -> {
                            long id = JOB.parse(call.path("job"));
                            call.answerList(desk -> desk.jobs().outcomes(id));
                        }),
                Operation.delete(Call.BASE + "/jobs/{job}", "Stops a job. What it did stays done.")
                        .noted("job stop", "job")
                        .answers(Shape.of(Jobs.Job.class), call -> {
                            long id = JOB.parse(call.path("job"));
                            call.answer(desk -> desk.stopJob(id));
                        }));
    }

    private static MessageQuery.Filter filter(Call call) {
        return new MessageQuery.Filter(call.get(TAG), call.get(SQL), call.get(TEXT));
    }

    private static void search(Call call) {
        BodyText.Encoding encoding = call.get(MessageResource.ENCODING);
        String group = call.get(GROUP);
        MessageQuery.Filter filter = filter(call);
        Page.Request page = call.page();
        call.answerPage(
                desk -> desk.deadLetters().search(group, filter, page).map(dead -> DeadLetterJson.of(dead, encoding)));
    }

    private static void list(Call call) {
        BodyText.Encoding encoding = call.get(MessageResource.ENCODING);
        MessageQuery.Filter filter = filter(call);
        boolean newestFirst = call.get(ORDER, MessageResource.Order.NEWEST) == MessageResource.Order.NEWEST;
        int bodyMax = call.get(MessageResource.BODY_MAX, Integer.MAX_VALUE);
        Page.Request page = call.page();
        call.ask(
                desk -> desk.deadLetters().list(call.path("group"), newestFirst, filter, page, bodyMax),
                found -> call.page(new Page<>(
                        found.items().stream()
                                .map(dead -> DeadLetterJson.of(dead, encoding))
                                .toList(),
                        found.next())));
    }

    private static void get(Call call) {
        BodyText.Encoding encoding = call.get(MessageResource.ENCODING);
        call.ask(
                desk -> desk.deadLetters().get(call.path("group"), call.path("id")),
                dead -> call.json(DeadLetterJson.of(dead, encoding)));
    }

    private static void redrive(Call call) {
        DeadLetters.Edit edit = call.body(EditBody.class, EditBody.NOTHING).edit();
        call.ask(
                desk -> desk.deadLetters().redrive(call.path("group"), call.path("id"), edit),
                dead -> call.json(DeadLetterJson.of(dead, null)));
    }

    private static void redriveAll(Call call) {
        RedriveBody asked = call.body(RedriveBody.class, RedriveBody.DEFAULT);
        int perSecond = Objects.requireNonNullElse(asked.perSecond, RATE_DEFAULT);
        List<String> ids = asked.ids;
        if (ids != null && (ids.isEmpty() || ids.size() > IDS_MAX)) {
            throw new ProblemException(Problem.wrongValue("ids", ids.size() + " of them", "1.." + IDS_MAX));
        }
        call.ask(
                desk -> ids == null
                        ? desk.deadLetters().redriveAll(call.path("group"), perSecond, desk.jobs())
                        : desk.deadLetters().redriveSome(call.path("group"), ids, perSecond, desk.jobs()),
                job -> call.json(202, job));
    }
}
