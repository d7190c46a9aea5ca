package io.ternmq.http.api;

import static io.ternmq.http.api.MessageResource.BODY_MAX;
import static io.ternmq.http.api.MessageResource.ENCODING;
import static io.ternmq.http.api.MessageResource.SQL;
import static io.ternmq.http.api.MessageResource.TAG;
import static io.ternmq.http.api.MessageResource.TEXT;

import io.ternmq.admin.AdminAreas;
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
import io.ternmq.http.call.RequiredRole;
import io.ternmq.http.call.ResponseSchema;
import io.ternmq.protocol.message.PropertyNames;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** REST resource for dead letters and the jobs that retry or redrive them in bulk. */
public final class DeadLetterResource {
    private static final String OF_GROUP = HttpCall.BASE + "/groups/{group}/dead-letters";
    private static final int RATE_DEFAULT = 100;

    private static final Parameter<MessageResource.Order> ORDER =
            Parameter.oneOf("order", MessageResource.Order.class, "The sort order; newest first by default.");
    private static final Parameter<String> GROUP = Parameter.text("group", "Only dead letters of this group.");

    private static final Parameter<Long> JOB = Parameter.count("job", "The job's id.");

    private DeadLetterResource() {}

    public record DeadLetterJson(
            MessageJson message,
            String group,
            @Nullable String originTopic,
            @Nullable String reason,
            boolean redriven,
            @Nullable String broker) {
        static DeadLetterJson of(DeadLetterAdmin.DeadLetter dead, MessageJson message) {
            return new DeadLetterJson(
                    message,
                    dead.group(),
                    dead.originTopic(),
                    dead.message().properties().get(PropertyNames.FAILURE),
                    dead.isRedriven(),
                    dead.message().broker());
        }
    }

    public record RedriveBody(
            @Nullable Integer perSecond, @Nullable List<String> ids) {
        static final RedriveBody DEFAULT = new RedriveBody(null, null);
    }

    public static List<Operation> operations() {
        return List.of(
                Operation.get(HttpCall.BASE + "/dead-letters", "Lists the groups that have dead letters, with counts.")
                        .requires(RequiredRole.LOGIN)
                        .returnsList(
                                DeadLetterAdmin.Summary.class,
                                (call, admin) -> admin.deadLetters().summaries()),
                Operation.get(
                                HttpCall.BASE + "/dead-letters/messages",
                                "Browses the dead letters of all groups, newest first.")
                        .with(GROUP, TAG, SQL, TEXT, ENCODING)
                        .requires(RequiredRole.LOGIN)
                        .with(HttpCall.CURSOR, HttpCall.LIMIT)
                        .responds(
                                ResponseSchema.search(DeadLetterJson.class),
                                MessageDecoding.responding(DeadLetterResource::search)),
                Operation.get(
                                HttpCall.BASE + "/dead-letters/export",
                                "Exports the dead letters of all groups or of one group to a file, newest first.")
                        .with(GROUP, TAG, SQL, TEXT, MessageExport.FORMAT, MessageExport.COUNT_MAX)
                        .requires(RequiredRole.LOGIN)
                        .responds(MessageExport.SHAPE, DeadLetterResource::export),
                Operation.get(OF_GROUP, "Browses the dead letters of a group.")
                        .with(ORDER, TAG, SQL, TEXT, BODY_MAX, ENCODING)
                        .requires(RequiredRole.LOGIN)
                        .with(HttpCall.CURSOR, HttpCall.LIMIT)
                        .responds(
                                ResponseSchema.search(DeadLetterJson.class),
                                MessageDecoding.responding(DeadLetterResource::list)),
                Operation.get(OF_GROUP + "/{id}", "Shows a dead letter.")
                        .with(ENCODING)
                        .requires(RequiredRole.LOGIN)
                        .responds(DeadLetterJson.class, MessageDecoding.responding(DeadLetterResource::get)),
                Operation.post(
                                OF_GROUP + "/{id}/retry",
                                "Delivers a dead letter again to this group only, with optional changes.")
                        .accepts(EditBody.class)
                        .audited()
                        .requires(RequiredRole.LOGIN)
                        .responds(DeadLetterJson.class, call -> resend(call, DeadLetterAdmin::retry)),
                Operation.post(
                                OF_GROUP + "/retry",
                                "Starts delivering dead letters again to this group only: the given ones, or all that are "
                                        + "left. Returns a job that reports progress.")
                        .accepts(RedriveBody.class)
                        .audited()
                        .requires(RequiredRole.LOGIN)
                        .responds(JobAdmin.Job.class, call -> start(call, DeadLetterAdmin::startRetry)),
                Operation.post(
                                OF_GROUP + "/{id}/redrive",
                                "Publishes a dead letter to its original topic, with optional changes. Every group of that topic "
                                        + "receives it.")
                        .accepts(EditBody.class)
                        .audited()
                        .requires(RequiredRole.LOGIN)
                        .responds(DeadLetterJson.class, call -> resend(call, DeadLetterAdmin::redrive)),
                Operation.post(
                                OF_GROUP + "/redrive",
                                "Starts redriving a group's dead letters: the given ones, or all that were not redriven "
                                        + "yet. Returns a job that reports progress.")
                        .accepts(RedriveBody.class)
                        .audited()
                        .requires(RequiredRole.LOGIN)
                        .responds(JobAdmin.Job.class, call -> start(call, DeadLetterAdmin::startRedrive)),
                Operation.delete(OF_GROUP, "Deletes all dead letters of a group.")
                        .audited()
                        .requires(RequiredRole.LOGIN)
                        .returns(
                                DeadLetterAdmin.Summary.class,
                                (call, admin) -> admin.deadLetters().purge(call.path("group"))),
                Operation.get(HttpCall.BASE + "/jobs", "Lists running and recently finished jobs.")
                        .requires(RequiredRole.LOGIN)
                        .returnsList(
                                JobAdmin.Job.class,
                                (call, admin) -> admin.jobs().list()),
                Operation.get(HttpCall.BASE + "/jobs/{job}", "Shows a job's progress.")
                        .requires(RequiredRole.LOGIN)
                        .responds(JobAdmin.Job.class, call -> onJob(call, JobAdmin::get)),
                Operation.get(
                                HttpCall.BASE + "/jobs/{job}/outcomes",
                                "Lists the outcomes of a job's first 1,000 steps.")
                        .requires(RequiredRole.LOGIN)
                        .responds(
                                ResponseSchema.list(JobAdmin.StepOutcome.class),
                                call -> onJob(call, (jobs, id) -> Map.of("items", jobs.outcomes(id)))),
                Operation.delete(HttpCall.BASE + "/jobs/{job}", "Stops a job. Completed steps are not undone.")
                        .audited()
                        .requires(RequiredRole.LOGIN)
                        .responds(JobAdmin.Job.class, call -> onJob(call, JobAdmin::stop)));
    }

    private static MessageQuery.Filter filter(HttpCall call) {
        return new MessageQuery.Filter(call.get(TAG), call.get(SQL), call.get(TEXT));
    }

    private static SearchPage<DeadLetterJson> search(HttpCall call, AdminAreas admin, MessageDecoding decoding) {
        return json(
                call,
                admin.deadLetters().search(call.get(GROUP), filter(call), call.page()),
                decoding,
                Integer.MAX_VALUE);
    }

    private static SearchPage<DeadLetterJson> list(HttpCall call, AdminAreas admin, MessageDecoding decoding) {
        boolean newestFirst = call.get(ORDER) != MessageResource.Order.OLDEST;
        int bodyMax = call.get(BODY_MAX, Integer.MAX_VALUE);
        Page<DeadLetterAdmin.DeadLetter> found = admin.deadLetters()
                .list(call.path("group"), newestFirst, filter(call), call.page(), decoding.bytesToRead(bodyMax));
        return json(call, found, decoding, bodyMax);
    }

    private static SearchPage<DeadLetterJson> json(
            HttpCall call, Page<DeadLetterAdmin.DeadLetter> found, MessageDecoding decoding, int bodyMax) {
        BodyText.Encoding encoding = call.get(ENCODING);
        return SearchPage.of(found, call.page(), !filter(call).equals(MessageQuery.Filter.ALL), 0)
                .map(dead -> DeadLetterJson.of(dead, decoding.json(dead.message(), encoding, bodyMax)));
    }

    private static DeadLetterJson get(HttpCall call, AdminAreas admin, MessageDecoding decoding) {
        DeadLetterAdmin.DeadLetter dead = admin.deadLetters().get(call.path("group"), call.path("id"));
        return DeadLetterJson.of(dead, decoding.json(dead.message(), call.get(ENCODING)));
    }

    private static void export(HttpCall call) {
        String group = call.get(GROUP);
        MessageQuery.Filter filter = filter(call);
        MessageExport.Pages pages = (admin, decoding, page) -> SearchPage.of(
                        admin.deadLetters().search(group, filter, page), page, false, 0)
                .map(DeadLetterAdmin.DeadLetter::message);
        new MessageExport(call, pages).start("dead-letters");
    }

    private static void onJob(HttpCall call, BiFunction<JobAdmin, Long, ?> request) {
        long id = JOB.parse(call.path("job"));
        call.respond(admin -> request.apply(admin.jobs(), id));
    }

    private interface Resend {
        DeadLetterAdmin.DeadLetter apply(DeadLetterAdmin admin, String group, String id, MessageAdmin.Edit edit);
    }

    private interface Start {
        JobAdmin.Job apply(DeadLetterAdmin admin, String group, DeadLetterAdmin.Redrive options);
    }

    private static void resend(HttpCall call, Resend resend) {
        MessageAdmin.Edit edit = call.body(EditBody.class, EditBody.NOTHING).edit();
        call.execute(
                admin -> resend.apply(admin.deadLetters(), call.path("group"), call.path("id"), edit),
                dead -> call.json(DeadLetterJson.of(dead, MessageJson.of(dead.message(), null))));
    }

    private static void start(HttpCall call, Start start) {
        RedriveBody options = call.body(RedriveBody.class, RedriveBody.DEFAULT);
        int perSecond = Objects.requireNonNullElse(options.perSecond, RATE_DEFAULT);
        DeadLetterAdmin.Redrive redrive = new DeadLetterAdmin.Redrive(options.ids, perSecond, null);
        call.execute(
                admin -> start.apply(admin.deadLetters(), call.path("group"), redrive), job -> call.json(202, job));
    }
}
