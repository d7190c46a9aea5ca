package io.ternmq.http.api;

import io.ternmq.admin.ConsumerReport;
import io.ternmq.admin.ConsumerTrial;
import io.ternmq.admin.MemberAdmin;
import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.Parameter;
import io.ternmq.http.call.ProblemException;
import io.ternmq.http.call.RequiredRole;
import io.ternmq.http.call.ResponseSchema;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** REST resource that queries group members directly and sets their consumption mode. */
public final class MemberResource {
    private static final String GROUP = HttpCall.BASE + "/groups/{group}";
    private static final String MEMBER = GROUP + "/members/{client}";
    private static final Parameter<Boolean> THREADS =
            Parameter.flag("threads", "Also returns a thread dump, which takes longer.");

    private MemberResource() {}

    public record TrialBody(
            @Nullable String topic, @Nullable String id) {}

    public record ModeBody(@Nullable String topic, MemberAdmin.@Nullable Mode mode, int shared) {}

    public static List<Operation> operations() {
        return List.of(
                Operation.get(
                                MEMBER,
                                "Queries a member's state: settings, subscriptions, per-partition state and throughput. "
                                        + "gRPC clients only report a thread dump.")
                        .with(THREADS)
                        .requires(RequiredRole.LOGIN)
                        .responds(ConsumerReport.class, MemberResource::describe),
                Operation.post(
                                MEMBER + "/consume",
                                "Makes a member consume a message directly and returns the result. The group's offsets "
                                        + "are unchanged.")
                        .accepts(TrialBody.class)
                        .audited()
                        .requires(RequiredRole.LOGIN)
                        .responds(ConsumerTrial.class, MemberResource::consume),
                Operation.put(
                                GROUP + "/mode",
                                "Sets how a group's RocketMQ push consumers consume a topic: by offset (the default) or "
                                        + "by lease.")
                        .accepts(ModeBody.class)
                        .requires(RequiredRole.LOGIN)
                        .responds(ResponseSchema.NOTHING, MemberResource::mode));
    }

    private static void describe(HttpCall call) {
        boolean withThreads = call.get(THREADS, false);
        call.respondSlowly(admin -> admin.members().describe(call.path("group"), call.path("client"), withThreads));
    }

    private static void consume(HttpCall call) {
        TrialBody body = call.body(TrialBody.class);
        if (body.topic == null || body.id == null) {
            throw ProblemException.invalid("topic, id", "missing", "both, of a message");
        }
        call.respond(admin -> admin.members().consume(call.path("group"), call.path("client"), body.topic, body.id));
    }

    private static void mode(HttpCall call) {
        ModeBody body = call.body(ModeBody.class);
        if (body.topic == null || body.mode == null) {
            throw ProblemException.invalid("topic, mode", "missing", "both; offset or lease as mode");
        }
        call.respondNoContent(admin -> admin.members().setMode(call.path("group"), body.topic, body.mode, body.shared));
    }
}
