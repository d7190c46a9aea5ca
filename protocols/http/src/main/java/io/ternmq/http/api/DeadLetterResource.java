package io.ternmq.http.api;

import static io.ternmq.http.api.MessageResource.BODY_MAX;
import static io.ternmq.http.api.MessageResource.ENCODING;
import static io.ternmq.http.api.MessageResource.SQL;
import static io.ternmq.http.api.MessageResource.TAG;
import static io.ternmq.http.api.MessageResource.TEXT;

import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.DeadLetterAdmin;
import io.ternmq.admin.DeadLetterAdmin.Action;
import io.ternmq.admin.JobAdmin;
import io.ternmq.admin.MessageAdmin;
import io.ternmq.admin.MessageQuery;
import io.ternmq.admin.Page;
import io.ternmq.admin.common.DeadLetterTriage;
import io.ternmq.http.call.BodyText;
import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.MessageJson;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.Parameter;
import io.ternmq.http.call.RequiredRole;
import io.ternmq.http.call.ResponseSchema;
import io.ternmq.protocol.message.PropertyNames;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** REST resource for dead letters and the jobs that retry, redrive or discard them in bulk. */
public final class DeadLetterResource {
    private static final String OF_GROUP = HttpCall.BASE + "/groups/{group}/dead-letters";
    private static final int RATE_DEFAULT = 100;

    private static final Parameter<MessageResource.Order> ORDER =
            Parameter.oneOf("order", MessageResource.Order.class, "The sort order; newest first by default.");
    private static final Parameter<String> GROUP = Parameter.filter("group", "Only dead letters of this group.");

    private static final Parameter<Long> JOB = Parameter.count("job", "The job's id.");

    private static final Parameter<String> ERROR = Parameter.text(
            "error",
            "Only dead letters whose last error contains this text, in which * stands for any text. If it is empty, only"
                    + " those without an error.");
    private static final Parameter<String> EXACT_ERROR = Parameter.text(
            "exact-error", "Only the dead letters that /dead-letters/plan counts under this error; in place of error.");
    private static final Parameter<String> TOPIC =
            Parameter.filter("topic", "Only dead letters from this original topic.");
    private static final Parameter<Instant> FROM =
            Parameter.time("from", "Only those dead-lettered at or after this time.");
    private static final Parameter<Instant> TO = Parameter.time("to", "Only those dead-lettered before this time.");
    private static final Parameter<String> KEY = Parameter.filter("key", "Only messages that have this key.");
    private static final Parameter<?>[] FILTER = {
        ERROR, EXACT_ERROR, TOPIC, FROM, TO, KEY, TAG, SQL, TEXT, MessageResource.ORDERING_KEY
    };
    private static final Parameter<Boolean> LEFT = Parameter.flag("left", "Only dead letters that are unresolved.");
    private static final Parameter<String> PLAN = Parameter.filter(
            "plan", "The value 'plan' of /dead-letters/plan. Dead letters that have arrived since are left alone.");
    private static final Parameter<String> PLANNED_GROUP =
            Parameter.filter("group", "The group.").required();
    private static final Parameter<Planned> ACTION = Parameter.oneOf(
            "action",
            Planned.class,
            "The intended action, whose target is checked. A purge takes no filter, and also counts resolved dead letters.");
    private static final Parameter<String> TARGET =
            Parameter.filter("target", "The topic that a redrive would send to, instead of the original ones.");

    private DeadLetterResource() {}

    public enum Planned {
        RETRY,
        REDRIVE,
        DISCARD,
        PURGE
    }

    public record DeadLetterPlan(long count, List<DeadLetterAdmin.Cause> causes, String plan) {}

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
            @Nullable Integer perSecond,
            @Nullable List<String> ids,
            @Nullable String topic) {
        static final RedriveBody DEFAULT = new RedriveBody(null, null, null);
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
                        .with(FILTER)
                        .with(GROUP, LEFT, ENCODING)
                        .requires(RequiredRole.LOGIN)
                        .with(HttpCall.CURSOR, HttpCall.LIMIT)
                        .responds(
                                ResponseSchema.search(DeadLetterJson.class),
                                MessageDecoding.responding(DeadLetterResource::search)),
                Operation.get(
                                HttpCall.BASE + "/dead-letters/export",
                                "Exports the dead letters of all groups or of one group to a file, newest first.")
                        .with(FILTER)
                        .with(GROUP, LEFT, MessageExport.FORMAT, MessageExport.COUNT_MAX)
                        .requires(RequiredRole.LOGIN)
                        .responds(MessageExport.SHAPE, DeadLetterResource::export),
                Operation.get(
                                HttpCall.BASE + "/dead-letters/plan",
                                "Counts a group's unresolved dead letters by error and topic, and changes nothing.")
                        .with(FILTER)
                        .with(PLANNED_GROUP, ACTION, TARGET)
                        .requires(RequiredRole.LOGIN)
                        .responds(DeadLetterPlan.class, DeadLetterResource::plan),
                Operation.get(OF_GROUP, "Browses the dead letters of a group.")
                        .with(FILTER)
                        .with(ORDER, LEFT, BODY_MAX, ENCODING)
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
                                        + "unresolved and match the filter. Returns a job that reports progress.")
                        .with(FILTER)
                        .with(PLAN)
                        .accepts(RedriveBody.class)
                        .audited()
                        .requires(RequiredRole.LOGIN)
                        .responds(JobAdmin.Job.class, call -> start(call, Action.RETRY)),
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
                                "Starts redriving a group's dead letters: the given ones, or all that are unresolved "
                                        + "and match the filter. Returns a job that reports progress.")
                        .with(FILTER)
                        .with(PLAN)
                        .accepts(RedriveBody.class)
                        .audited()
                        .requires(RequiredRole.LOGIN)
                        .responds(JobAdmin.Job.class, call -> start(call, Action.REDRIVE)),
                Operation.post(
                                OF_GROUP + "/discard",
                                "Starts marking dead letters as resolved without sending them: the given ones, or all that"
                                        + " match the filter. Returns a job that reports progress.")
                        .with(FILTER)
                        .with(PLAN)
                        .accepts(RedriveBody.class)
                        .audited()
                        .requires(RequiredRole.LOGIN)
                        .responds(JobAdmin.Job.class, call -> start(call, Action.DISCARD)),
                Operation.delete(OF_GROUP, "Deletes all dead letters of a group, or those of a plan.")
                        .with(PLAN)
                        .audited()
                        .requires(RequiredRole.LOGIN)
                        .responds(DeadLetterAdmin.Summary.class, DeadLetterResource::purge),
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
                                "Lists the outcomes of a job's first 1,000 steps, and of 1,000 later ones that failed.")
                        .requires(RequiredRole.LOGIN)
                        .responds(
                                ResponseSchema.list(JobAdmin.StepOutcome.class),
                                call -> onJob(call, (jobs, id) -> Map.of("items", jobs.outcomes(id)))),
                Operation.delete(HttpCall.BASE + "/jobs/{job}", "Stops a job. Completed steps are not undone.")
                        .audited()
                        .requires(RequiredRole.LOGIN)
                        .responds(JobAdmin.Job.class, call -> onJob(call, JobAdmin::stop)));
    }

    private static DeadLetterAdmin.Selection selection(HttpCall call) {
        String topic = call.get(TOPIC);
        String exactError = call.get(EXACT_ERROR);
        if (exactError != null && call.has(ERROR)) {
            throw AdminException.invalid("error: " + call.get(ERROR) + " (expected: none, as exact-error is given)");
        }
        return new DeadLetterAdmin.Selection(
                exactError == null ? call.get(ERROR) : DeadLetterAdmin.Selection.exactly(exactError),
                topic == null ? null : List.of(topic),
                call.get(FROM),
                call.get(TO),
                new MessageQuery.Filter(call.get(TAG), call.get(SQL), call.get(TEXT), call.get(KEY))
                        .withOrderingKey(call.get(MessageResource.ORDERING_KEY)),
                0,
                false);
    }

    private static DeadLetterAdmin.Selection listed(HttpCall call) {
        return call.get(LEFT, false) ? selection(call).left() : selection(call);
    }

    private static void plan(HttpCall call) {
        String group = call.require(PLANNED_GROUP);
        Planned action = call.get(ACTION);
        String target = call.get(TARGET);
        DeadLetterAdmin.Selection selection = selection(call);
        if (target != null && action != Planned.REDRIVE) {
            throw AdminException.invalid("target: " + target + " (expected: none, unless the action is redrive)");
        }
        if (action == Planned.PURGE) {
            requireNoFilter(call, "a purge deletes all; discard the selected ones instead");
        }
        call.requireParametersRead();
        call.respondSlowly(admin -> {
            if (action == Planned.PURGE) {
                List<DeadLetterAdmin.Span> all = admin.deadLetters().spans(group);
                return new DeadLetterPlan(DeadLetterTriage.count(all), List.of(), DeadLetterTriage.bounds(all));
            }
            var intended = action == null ? null : DeadLetterAdmin.Resolution.of(Action.valueOf(action.name()), target);
            var plan = DeadLetterTriage.plan(admin.deadLetters(), group, intended, selection, null, count -> {});
            return new DeadLetterPlan(plan.count(), plan.causes(), DeadLetterTriage.bounds(plan.spans()));
        });
    }

    private static void requireNoFilter(HttpCall call, String reason) {
        Stream.of(FILTER).filter(call::has).findFirst().ifPresent(given -> {
            throw AdminException.invalid(given.name() + ": given (expected: no filter, since " + reason + ")");
        });
    }

    private static void purge(HttpCall call) {
        String group = call.path("group");
        String bounds = call.get(PLAN);
        call.respond(admin -> {
            DeadLetterAdmin letters = admin.deadLetters();
            if (bounds == null) {
                return letters.purge(group);
            }
            var plan = DeadLetterTriage.plan(letters, group, null, DeadLetterAdmin.Selection.ALL, bounds, count -> {});
            return new DeadLetterAdmin.Summary(group, letters.purgeWithin(group, plan.spans()), plan.count());
        });
    }

    private static SearchPage<DeadLetterJson> search(HttpCall call, AdminAreas admin, MessageDecoding decoding) {
        return json(
                call,
                DeadLetterTriage.list(
                        admin.deadLetters(), call.get(GROUP), listed(call), true, call.page(), Integer.MAX_VALUE),
                decoding,
                Integer.MAX_VALUE);
    }

    private static SearchPage<DeadLetterJson> list(HttpCall call, AdminAreas admin, MessageDecoding decoding) {
        boolean newestFirst = call.get(ORDER) != MessageResource.Order.OLDEST;
        int bodyMax = call.get(BODY_MAX, Integer.MAX_VALUE);
        Page<DeadLetterAdmin.DeadLetter> found = DeadLetterTriage.list(
                admin.deadLetters(),
                call.path("group"),
                listed(call),
                newestFirst,
                call.page(),
                decoding.bytesToRead(bodyMax));
        return json(call, found, decoding, bodyMax);
    }

    private static SearchPage<DeadLetterJson> json(
            HttpCall call, Page<DeadLetterAdmin.DeadLetter> found, MessageDecoding decoding, int bodyMax) {
        BodyText.Encoding encoding = call.get(ENCODING);
        return SearchPage.of(found, call.page(), !listed(call).equals(DeadLetterAdmin.Selection.ALL), 0)
                .map(dead -> DeadLetterJson.of(dead, decoding.json(dead.message(), encoding, bodyMax)));
    }

    private static DeadLetterJson get(HttpCall call, AdminAreas admin, MessageDecoding decoding) {
        DeadLetterAdmin.DeadLetter dead = admin.deadLetters().get(call.path("group"), call.path("id"));
        return DeadLetterJson.of(dead, decoding.json(dead.message(), call.get(ENCODING)));
    }

    private static void export(HttpCall call) {
        String group = call.get(GROUP);
        DeadLetterAdmin.Selection selection = listed(call);
        MessageExport.Pages pages = (admin, decoding, page) -> SearchPage.of(
                        DeadLetterTriage.list(admin.deadLetters(), group, selection, true, page, Integer.MAX_VALUE),
                        page,
                        false,
                        0)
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

    private static void resend(HttpCall call, Resend resend) {
        MessageAdmin.Edit edit = call.body(EditBody.class, EditBody.NOTHING).edit();
        call.execute(
                admin -> resend.apply(admin.deadLetters(), call.path("group"), call.path("id"), edit),
                dead -> call.json(DeadLetterJson.of(dead, MessageJson.of(dead.message(), null))));
    }

    private static void start(HttpCall call, Action action) {
        String group = call.path("group");
        RedriveBody body = call.body(RedriveBody.class, RedriveBody.DEFAULT);
        int perSecond =
                Objects.requireNonNullElse(body.perSecond, action == Action.DISCARD ? Integer.MAX_VALUE : RATE_DEFAULT);
        var options = new DeadLetterAdmin.Redrive(body.ids, perSecond, null);
        var resolution = DeadLetterAdmin.Resolution.of(action, body.topic);
        DeadLetterAdmin.Selection selection = selection(call);
        String bounds = call.get(PLAN);
        if (body.ids != null) {
            requireNoFilter(call, "ids are given");
        }
        // A leader of version 0.5 has only these two operations.
        boolean isPlain = action != Action.DISCARD
                && body.topic == null
                && bounds == null
                && selection.equals(DeadLetterAdmin.Selection.ALL);
        call.execute(
                admin -> {
                    DeadLetterAdmin letters = admin.deadLetters();
                    if (isPlain) {
                        return action == Action.RETRY
                                ? letters.startRetry(group, options)
                                : letters.startRedrive(group, options);
                    }
                    return body.ids != null
                            ? letters.startResolve(group, resolution, selection, List.of(), options)
                            : DeadLetterTriage.plan(letters, group, resolution, selection, bounds, count -> {})
                                    .start(letters, resolution, perSecond);
                },
                job -> call.json(202, job));
    }
}
