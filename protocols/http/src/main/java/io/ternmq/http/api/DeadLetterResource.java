package io.ternmq.http.api;

import io.ternmq.admin.DeadLetterAdmin;
import io.ternmq.admin.JobAdmin;
import io.ternmq.admin.MessageAdmin;
import io.ternmq.admin.MessageQuery;
import io.ternmq.admin.Page;
import io.ternmq.http.call.BodyText;
import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.MessageJson;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.Parameter;
import io.ternmq.http.call.RawJson;
import io.ternmq.http.call.RequiredRole;
import io.ternmq.http.call.ResponseSchema;
import io.ternmq.protocol.message.PropertyNames;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** REST resource for dead letters and the jobs that retry or redrive them in bulk. */
public final class DeadLetterResource {
    private static final String OF_GROUP = HttpCall.BASE + "/groups/{group}/dead-letters";
    private static final int RATE_DEFAULT = 100;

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
            boolean redriven,
            @Nullable String broker) {
        static DeadLetterJson of(DeadLetterAdmin.DeadLetter dead, BodyText.@Nullable Encoding encoding) {
            return new DeadLetterJson(
                    MessageJson.of(dead.message(), encoding),
                    dead.group(),
                    dead.originTopic(),
                    dead.message().properties().get(PropertyNames.FAILURE),
                    dead.isRedriven(),
                    dead.message().broker());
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

        MessageAdmin.Edit edit() {
            return new MessageAdmin.Edit(topic, body == null ? null : BodyText.bytes(body, encoding), properties);
        }
    }

    /**
     * Options of a bulk retry or redrive.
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
                Operation.get(HttpCall.BASE + "/dead-letters", "Lists the groups that have dead letters, with counts.")
                        .requires(RequiredRole.LOGIN)
                        .responds(
                                ResponseSchema.list(DeadLetterAdmin.Summary.class),
                                httpCall -> httpCall.respondList(
                                        admin -> admin.deadLetters().summaries())),
                Operation.get(
                                HttpCall.BASE + "/dead-letters/messages",
                                "Browses the dead letters of all groups, newest first.")
                        .with(GROUP, TAG, SQL, TEXT, MessageResource.ENCODING, HttpCall.CURSOR, HttpCall.LIMIT)
                        .requires(RequiredRole.LOGIN)
                        .responds(ResponseSchema.page(DeadLetterJson.class), DeadLetterResource::search),
                Operation.get(
                                HttpCall.BASE + "/dead-letters/export",
                                "Exports the dead letters of all groups or of one group to a file, newest first.")
                        .with(GROUP, TAG, SQL, TEXT, MessageExport.FORMAT, MessageExport.COUNT_MAX)
                        .requires(RequiredRole.LOGIN)
                        .responds(MessageExport.SHAPE, httpCall -> {
                            String group = httpCall.get(GROUP);
                            MessageQuery.Filter filter = filter(httpCall);
                            new MessageExport(
                                            httpCall,
                                            (admin, page) -> admin.deadLetters()
                                                    .search(group, filter, page)
                                                    .map(DeadLetterAdmin.DeadLetter::message))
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
                                HttpCall.CURSOR,
                                HttpCall.LIMIT)
                        .requires(RequiredRole.LOGIN)
                        .responds(ResponseSchema.page(DeadLetterJson.class), DeadLetterResource::list),
                Operation.get(OF_GROUP + "/{id}", "Shows a dead letter.")
                        .with(MessageResource.ENCODING)
                        .requires(RequiredRole.LOGIN)
                        .responds(ResponseSchema.of(DeadLetterJson.class), DeadLetterResource::get),
                Operation.post(
                                OF_GROUP + "/{id}/retry",
                                "Delivers a dead letter again to this group only, with optional changes.")
                        .accepts(EditBody.class)
                        .audited()
                        .responds(
                                ResponseSchema.of(DeadLetterJson.class),
                                httpCall -> resend(httpCall, DeadLetterAdmin::retry)),
                Operation.post(
                                OF_GROUP + "/retry",
                                "Starts delivering dead letters again to this group only: the given ones, or all that are "
                                        + "left. Returns a job that reports progress.")
                        .accepts(RedriveBody.class)
                        .audited()
                        .responds(
                                ResponseSchema.of(JobAdmin.Job.class),
                                httpCall -> start(httpCall, DeadLetterAdmin::startRetry)),
                Operation.post(
                                OF_GROUP + "/{id}/redrive",
                                "Publishes a dead letter to its original topic, with optional changes. Every group of that topic "
                                        + "receives it.")
                        .accepts(EditBody.class)
                        .audited()
                        .responds(
                                ResponseSchema.of(DeadLetterJson.class),
                                httpCall -> resend(httpCall, DeadLetterAdmin::redrive)),
                Operation.post(
                                OF_GROUP + "/redrive",
                                "Starts redriving a group's dead letters: the given ones, or all that were not redriven "
                                        + "yet. Returns a job that reports progress.")
                        .accepts(RedriveBody.class)
                        .audited()
                        .responds(
                                ResponseSchema.of(JobAdmin.Job.class),
                                httpCall -> start(httpCall, DeadLetterAdmin::startRedrive)),
                Operation.delete(OF_GROUP, "Deletes all dead letters of a group.")
                        .audited()
                        .responds(
                                ResponseSchema.of(DeadLetterAdmin.Summary.class),
                                httpCall -> httpCall.respond(
                                        admin -> admin.deadLetters().purge(httpCall.path("group")))),
                Operation.get(HttpCall.BASE + "/jobs", "Lists running and recently finished jobs.")
                        .responds(
                                ResponseSchema.list(JobAdmin.Job.class),
                                httpCall -> httpCall.respondList(
                                        admin -> admin.jobs().list())),
                Operation.get(HttpCall.BASE + "/jobs/{job}", "Shows a job's progress.")
                        .responds(ResponseSchema.of(JobAdmin.Job.class), httpCall -> {
                            long id = JOB.parse(httpCall.path("job"));
                            httpCall.respond(admin -> admin.jobs().get(id));
                        }),
                Operation.get(
                                HttpCall.BASE + "/jobs/{job}/outcomes",
                                "Lists the outcomes of a job's first 1,000 steps.")
                        .responds(ResponseSchema.list(JobAdmin.StepOutcome.class), httpCall -> {
                            long id = JOB.parse(httpCall.path("job"));
                            httpCall.respondList(admin -> admin.jobs().outcomes(id));
                        }),
                Operation.delete(HttpCall.BASE + "/jobs/{job}", "Stops a job. Completed steps are not undone.")
                        .audited()
                        .responds(ResponseSchema.of(JobAdmin.Job.class), httpCall -> {
                            long id = JOB.parse(httpCall.path("job"));
                            httpCall.respond(admin -> admin.jobs().stop(id));
                        }));
    }

    private static MessageQuery.Filter filter(HttpCall httpCall) {
        return new MessageQuery.Filter(httpCall.get(TAG), httpCall.get(SQL), httpCall.get(TEXT));
    }

    private static void search(HttpCall httpCall) {
        BodyText.Encoding encoding = httpCall.get(MessageResource.ENCODING);
        String group = httpCall.get(GROUP);
        MessageQuery.Filter filter = filter(httpCall);
        Page.Request page = httpCall.page();
        httpCall.respondPage(admin ->
                admin.deadLetters().search(group, filter, page).map(dead -> DeadLetterJson.of(dead, encoding)));
    }

    private static void list(HttpCall httpCall) {
        BodyText.Encoding encoding = httpCall.get(MessageResource.ENCODING);
        MessageQuery.Filter filter = filter(httpCall);
        boolean newestFirst = httpCall.get(ORDER, MessageResource.Order.NEWEST) == MessageResource.Order.NEWEST;
        int bodyMax = httpCall.get(MessageResource.BODY_MAX, Integer.MAX_VALUE);
        Page.Request page = httpCall.page();
        httpCall.execute(
                admin -> admin.deadLetters().list(httpCall.path("group"), newestFirst, filter, page, bodyMax),
                found -> httpCall.page(new Page<>(
                        found.items().stream()
                                .map(dead -> DeadLetterJson.of(dead, encoding))
                                .toList(),
                        found.next())));
    }

    private static void get(HttpCall httpCall) {
        BodyText.Encoding encoding = httpCall.get(MessageResource.ENCODING);
        httpCall.execute(
                admin -> admin.deadLetters().get(httpCall.path("group"), httpCall.path("id")),
                dead -> httpCall.json(DeadLetterJson.of(dead, encoding)));
    }

    private interface Resend {
        DeadLetterAdmin.DeadLetter apply(DeadLetterAdmin admin, String group, String id, MessageAdmin.Edit edit);
    }

    private interface Start {
        JobAdmin.Job apply(DeadLetterAdmin admin, String group, DeadLetterAdmin.Redrive options);
    }

    private static void resend(HttpCall httpCall, Resend resend) {
        MessageAdmin.Edit edit = httpCall.body(EditBody.class, EditBody.NOTHING).edit();
        httpCall.execute(
                admin -> resend.apply(admin.deadLetters(), httpCall.path("group"), httpCall.path("id"), edit),
                dead -> httpCall.json(DeadLetterJson.of(dead, null)));
    }

    private static void start(HttpCall httpCall, Start start) {
        RedriveBody options = httpCall.body(RedriveBody.class, RedriveBody.DEFAULT);
        int perSecond = Objects.requireNonNullElse(options.perSecond, RATE_DEFAULT);
        DeadLetterAdmin.Redrive redrive = new DeadLetterAdmin.Redrive(options.ids, perSecond, null);
        httpCall.execute(
                admin -> start.apply(admin.deadLetters(), httpCall.path("group"), redrive),
                job -> httpCall.json(202, job));
    }
}
