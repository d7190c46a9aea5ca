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

/** REST resource for dead letters and the jobs that redrive them in bulk. */
public final class DeadLetterResource {
    private static final String OF_GROUP = Call.BASE + "/groups/{group}/dead-letters";
    private static final int RATE_DEFAULT = 100;

    /** Maximum number of ids in one redrive request. */
    public static final int IDS_MAX = 1_000;

    private static final Parameter<MessageResource.Order> ORDER =
            Parameter.oneOf("order", MessageResource.Order.class, "The sort order; newest first by default.");
    private static final Parameter<String> GROUP = Parameter.text("group", "Only dead letters of this group.");
    private static final Parameter<String> TAG = Parameter.text("tag", "Only messages that have this tag.");
    private static final Parameter<String> SQL =
            Parameter.text("sql", "Only messages whose properties match this SQL92 expression.");
    private static final Parameter<String> TEXT =
            Parameter.text("text", "Only messages whose body contains this text.");

    private static final Parameter<Long> JOB = Parameter.count("job", "The job's id.");

    private DeadLetterResource() {}

    /**
     * A dead letter.
     *
     * @param reason the last failure, as reported by the consumer's client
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
     * Changes to a message that is resent; omitted properties stay unchanged.
     *
     * @param properties properties to set; an empty value removes one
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
     * Options of a bulk redrive.
     *
     * @param perSecond the rate limit; 100 by default
     * @param ids the dead letters to redrive, in this order; by default all that were not redriven yet
     */
    public record RedriveBody(
            @Nullable Integer perSecond, @Nullable List<String> ids) {
        static final RedriveBody DEFAULT = new RedriveBody(null, null);
    }

    public static List<Operation> operations() {
        return List.of(
                Operation.get(Call.BASE + "/dead-letters", "Lists the groups that have dead letters, with counts.")
                        .answers(
                                Shape.list(DeadLetters.Summary.class),
                                call -> call.answerList(
                                        desk -> desk.deadLetters().summaries())),
                Operation.get(
                                Call.BASE + "/dead-letters/messages",
                                "Browses the dead letters of all groups, newest first.")
                        .with(GROUP, TAG, SQL, TEXT, MessageResource.ENCODING, Call.CURSOR, Call.LIMIT)
                        .answers(Shape.page(DeadLetterJson.class), DeadLetterResource::search),
                Operation.get(
                                Call.BASE + "/dead-letters/export",
                                "Exports the dead letters of all groups or of one group to a file, newest first.")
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
                Operation.get(OF_GROUP, "Browses the dead letters of a group.")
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
                                "Redrives a dead letter to its original topic, with optional changes.")
                        .takes(EditBody.class)
                        .noted("dlq redrive", "group")
                        .answers(Shape.of(DeadLetterJson.class), DeadLetterResource::redrive),
                Operation.post(
                                OF_GROUP + "/redrive",
                                "Starts redriving a group's dead letters: the given ones, or all that were not redriven " + "yet. Returns a job that reports progress.")
                        .takes(RedriveBody.class)
                        .noted("dlq redrive", "group")
                        .answers(Shape.of(Jobs.Job.class), DeadLetterResource::redriveAll),
                Operation.delete(OF_GROUP, "Deletes all dead letters of a group.")
                        .noted("dlq purge", "group")
                        .answers(
                                Shape.of(DeadLetters.Summary.class),
                                call -> call.answer(desk -> desk.deadLetters().purge(call.path("group")))),
                Operation.get(Call.BASE + "/jobs", "Lists running and recently finished jobs.")
                        .answers(
                                Shape.list(Jobs.Job.class),
                                call -> call.answerList(desk -> desk.jobs().list())),
                Operation.get(Call.BASE + "/jobs/{job}", "Shows a job's progress.")
                        .answers(Shape.of(Jobs.Job.class), call -> {
                            long id = JOB.parse(call.path("job"));
                            call.answer(desk -> desk.jobs().get(id));
                        }),
                Operation.get(Call.BASE + "/jobs/{job}/outcomes", "Lists the outcomes of a job's first 1,000 steps.")
                        .answers(Shape.list(Jobs.StepOutcome.class), call -> {
                            long id = JOB.parse(call.path("job"));
                            call.answerList(desk -> desk.jobs().outcomes(id));
                        }),
                Operation.delete(Call.BASE + "/jobs/{job}", "Stops a job. Completed steps are not undone.")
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
            throw new ProblemException(Problem.wrongValue("ids", ids.size() + " ids", "1.." + IDS_MAX));
        }
        call.ask(
                desk -> ids == null
                        ? desk.deadLetters().redriveAll(call.path("group"), perSecond, desk.jobs())
                        : desk.deadLetters().redriveSome(call.path("group"), ids, perSecond, desk.jobs()),
                job -> call.json(202, job));
    }
}
