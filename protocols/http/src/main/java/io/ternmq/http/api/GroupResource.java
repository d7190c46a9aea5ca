package io.ternmq.http.api;

import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.GroupAdmin;
import io.ternmq.admin.GroupView;
import io.ternmq.admin.MemberView;
import io.ternmq.admin.NumberedOffset;
import io.ternmq.admin.OffsetAdmin;
import io.ternmq.admin.Page;
import io.ternmq.admin.common.DeclaredTopics;
import io.ternmq.admin.common.FirstItems;
import io.ternmq.admin.common.KeyChange;
import io.ternmq.admin.definition.GroupEntry;
import io.ternmq.admin.text.DurationText;
import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.Parameter;
import io.ternmq.http.call.Problem;
import io.ternmq.http.call.RequiredRole;
import io.ternmq.http.call.ResponseSchema;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** REST resource for consumer groups: settings, offsets, members, canary lanes and offset resets. */
public final class GroupResource {
    private static final String GROUPS = HttpCall.BASE + "/groups";
    private static final String GROUP = GROUPS + "/{group}";
    private static final Parameter<String> TEXT =
            Parameter.filter("text", "Only groups whose names contain this text.");

    private static final Parameter<GroupAdmin.Sort> SORT =
            Parameter.oneOf("sort", GroupAdmin.Sort.class, "The sort order; by name by default.");

    private static final Parameter<String> ONLY_GROUP =
            Parameter.filter("group", "Only consumers and producers of that group.");

    private static final int IN_FLIGHT_DEFAULT = 100;

    private GroupResource() {}

    /**
     * A request to create or update a group; omitted properties stay unchanged.
     *
     * @param topics those that the group is declared for
     */
    public record GroupBody(
            @Nullable Boolean consumeEnabled,
            @Nullable Boolean broadcastEnabled,
            @Nullable Boolean ordered,
            @Nullable Integer retriesMax,
            @Nullable List<String> retryDelays,
            @Nullable List<String> topics,
            @Nullable Map<String, String> attributes) {
        static final GroupBody NOTHING = new GroupBody(null, null, null, null, null, null, null);

        GroupAdmin.Change change() {
            return new GroupAdmin.Change(
                    consumeEnabled,
                    broadcastEnabled,
                    ordered,
                    retriesMax,
                    retryDelays == null ? null : GroupAdmin.Backoff.of(GroupEntry.delaysMs(retryDelays)),
                    DeclaredTopics.with(attributes, topics));
        }
    }

    /** A request to reset a group's offsets. Exactly one of to, time, offset and offsets must be set. */
    public record ResetBody(
            @Nullable String topic,
            @Nullable Integer partition,
            @Nullable Integer partitionNumber,
            OffsetAdmin.@Nullable Edge to,
            @Nullable Instant time,
            @Nullable Long offset,
            @Nullable List<OffsetBody> offsets,
            boolean preview) {}

    /** @param duration after which the group resumes by itself */
    public record PauseBody(@Nullable String duration) {}

    public record CopyBody(@Nullable String from, @Nullable String topic) {}

    /** A message that the group should skip permanently. */
    public record SkipBody(
            @Nullable String topic,
            @Nullable Integer partition,
            @Nullable Integer partitionNumber,
            @Nullable Long offset) {}

    /** A request to change the settings of one fair key; omitted properties stay unchanged. */
    public record FairKeyBody(
            @Nullable String key,
            boolean reset,
            @Nullable Integer weight,
            @Nullable Integer concurrency,
            @Nullable Double ratePerSecond,
            @Nullable Boolean paused) {}

    public static List<Operation> operations() {
        return List.of(
                Operation.get(GROUPS, "Lists consumer groups with their lag.")
                        .with(TEXT, SORT)
                        .requires(RequiredRole.LOGIN)
                        .returnsPage(GroupView.class, GroupResource::list),
                Operation.get(GROUP, "Shows a group with its offsets in each partition.")
                        .requires(RequiredRole.LOGIN)
                        .returns(
                                GroupView.class, (call, admin) -> admin.groups().get(call.path("group"))),
                Operation.put(GROUP, "Creates a group, or updates the given properties.")
                        .accepts(GroupBody.class)
                        .requires(RequiredRole.LOGIN)
                        .responds(GroupView.class, GroupResource::put),
                Operation.delete(GROUP, "Deletes a group and its offsets. Its dead letters are kept.")
                        .requires(RequiredRole.LOGIN)
                        .returns(
                                GroupView.class, (call, admin) -> admin.groups().delete(call.path("group"))),
                Operation.delete(
                                GROUP + "/topics/{topic}",
                                "Deletes a group's offsets in one topic, which then keeps no messages for the group."
                                        + " Rejected while members subscribe to the topic, "
                                        + "or the group is declared for it.")
                        .requires(RequiredRole.LOGIN)
                        .returns(GroupView.class, (call, admin) -> {
                            var _ = admin.groups().removeTopic(call.path("group"), call.path("topic"));
                            return admin.groups().get(call.path("group"));
                        }),
                Operation.post(
                                GROUP + "/pause",
                                "Pauses a group, until it is resumed or the duration has passed. Its members wait.")
                        .accepts(PauseBody.class)
                        .requires(RequiredRole.LOGIN)
                        .responds(GroupView.class, GroupResource::pause),
                Operation.post(GROUP + "/resume", "Ends a group's pause.")
                        .requires(RequiredRole.LOGIN)
                        .returns(
                                GroupView.class, (call, admin) -> admin.groups().resume(call.path("group"))),
                Operation.get(GROUP + "/members", "Lists the connected members of a group.")
                        .requires(RequiredRole.LOGIN)
                        .returnsList(
                                MemberView.class,
                                (call, admin) -> admin.members().ofGroup(call.path("group"))),
                Operation.get(GROUP + "/lanes", "Lists the open lanes of a group.")
                        .requires(RequiredRole.LOGIN)
                        .returnsList(
                                GroupAdmin.LaneView.class,
                                (call, admin) -> admin.groups().lanes(call.path("group"))),
                Operation.post(
                                GROUP + "/reset",
                                "Resets a group's offsets in a topic and notifies its members; with preview, only reports"
                                        + " the effect. Rejected while pull consumers that track their own offsets are connected.")
                        .accepts(ResetBody.class)
                        .requires(RequiredRole.LOGIN)
                        .responds(OffsetAdmin.Reset.class, GroupResource::reset),
                Operation.post(GROUP + "/copy", "Copies another group's offsets to this group.")
                        .accepts(CopyBody.class)
                        .requires(RequiredRole.LOGIN)
                        .responds(GroupView.class, GroupResource::copy),
                Operation.get(
                                GROUP + "/in-flight",
                                "Lists leased messages that are not acknowledged yet, oldest first, with the member that "
                                        + "holds each and since when.")
                        .with(HttpCall.LIMIT)
                        .requires(RequiredRole.LOGIN)
                        .returnsFirst(OffsetAdmin.Given.class, GroupResource::inFlight),
                Operation.get(
                                GROUP + "/blocked-keys",
                                "Lists the ordering keys whose messages wait for an unfinished one, longest backlog first.")
                        .with(HttpCall.LIMIT)
                        .requires(RequiredRole.LOGIN)
                        .returnsFirst(OffsetAdmin.BlockedKeyView.class, GroupResource::blockedKeys),
                Operation.get(
                                GROUP + "/fair-keys",
                                "Lists the fair keys with the largest lag, and then the others with settings of their own.")
                        .with(HttpCall.LIMIT)
                        .requires(RequiredRole.LOGIN)
                        .returnsFirst(OffsetAdmin.FairKeyView.class, GroupResource::fairKeys),
                Operation.post(GROUP + "/fair-keys", "Changes the weight, limits or pause of one fair key.")
                        .accepts(FairKeyBody.class)
                        .requires(RequiredRole.LOGIN)
                        .responds(GroupView.class, GroupResource::changeKey),
                Operation.post(
                                GROUP + "/skip",
                                "Permanently skips a message that the group cannot process: one in flight, or the next "
                                        + "one of a partition.")
                        .accepts(SkipBody.class)
                        .requires(RequiredRole.LOGIN)
                        .responds(ResponseSchema.NOTHING, GroupResource::skip),
                Operation.get(HttpCall.BASE + "/connections", "Lists group members and recent producers.")
                        .with(ONLY_GROUP)
                        .requires(RequiredRole.LOGIN)
                        .returnsPage(
                                MemberView.class,
                                (call, admin) -> admin.members().list(call.get(ONLY_GROUP, ""), call.page())));
    }

    private static Page<GroupView> list(HttpCall call, AdminAreas admin) {
        return admin.groups().list(call.get(TEXT, ""), call.get(SORT, GroupAdmin.Sort.NAME), call.page());
    }

    private static FirstItems<OffsetAdmin.Given> inFlight(HttpCall call, AdminAreas admin) {
        return FirstItems.of(
                call.get(HttpCall.LIMIT, IN_FLIGHT_DEFAULT),
                count -> admin.offsets().inFlight(call.path("group"), count));
    }

    private static FirstItems<OffsetAdmin.BlockedKeyView> blockedKeys(HttpCall call, AdminAreas admin) {
        return FirstItems.of(
                call.get(HttpCall.LIMIT, IN_FLIGHT_DEFAULT),
                count -> admin.offsets().blockedKeys(call.path("group"), count));
    }

    private static FirstItems<OffsetAdmin.FairKeyView> fairKeys(HttpCall call, AdminAreas admin) {
        return FirstItems.of(
                call.get(HttpCall.LIMIT, IN_FLIGHT_DEFAULT),
                count -> admin.offsets().fairKeys(call.path("group"), count));
    }

    private static void changeKey(HttpCall call) {
        FairKeyBody body = call.body(FairKeyBody.class);
        String key = Problem.require("key", body.key, "a value of the group's header");
        var change = new KeyChange(key, body.reset, body.weight, body.concurrency, body.ratePerSecond, body.paused);
        call.respond(admin -> change.applyTo(admin.groups(), call.path("group")));
    }

    private static void put(HttpCall call) {
        GroupAdmin.Change change = call.body(GroupBody.class, GroupBody.NOTHING).change();
        call.respond(admin -> {
            call.checkPrecondition(() -> admin.groups().get(call.path("group")));
            return admin.groups().put(call.path("group"), change);
        });
    }

    private static void pause(HttpCall call) {
        String duration = call.body(PauseBody.class, new PauseBody(null)).duration;
        Long durationMs = duration == null
                ? null
                : DurationText.require("duration", duration, "a duration such as 10m or PT1H")
                        .toMillis();
        call.respond(admin -> admin.groups().pause(call.path("group"), durationMs));
    }

    private static void copy(HttpCall call) {
        CopyBody body = call.body(CopyBody.class);
        String from = Problem.require("from", body.from, "the group to copy offsets from");
        call.respond(admin -> {
            var _ = admin.groups().get(from); // rejects an unknown group
            admin.offsets().copy(call.path("group"), from, body.topic);
            return admin.groups().get(call.path("group"));
        });
    }

    private static void reset(HttpCall call) {
        ResetBody body = call.body(ResetBody.class);
        String topic = Problem.require("topic", body.topic, "the topic whose offsets to reset");
        var choice = new PartitionChoice(body.partition, body.partitionNumber);
        List<NumberedOffset> offsets = body.offsets == null ? null : OffsetBody.offsets(body.offsets);
        call.respond(admin -> choice.apply(admin, topic, (shard, queueId) -> {
            var target = new OffsetAdmin.Target(topic, queueId, body.to, body.time, body.offset, offsets);
            return body.preview
                    ? shard.offsets().preview(call.path("group"), target)
                    : shard.offsets().reset(call.path("group"), target);
        }));
    }

    private static void skip(HttpCall call) {
        SkipBody body = call.body(SkipBody.class);
        String topic = Problem.require("topic", body.topic, "the message's topic");
        var choice = new PartitionChoice(body.partition, body.partitionNumber);
        var _ = Problem.require("partition", choice.given(), "its partition");
        long offset = Problem.require("offset", body.offset, "its offset");
        call.respondNoContent(admin -> choice.apply(admin, topic, (shard, queueId) -> {
            shard.offsets().skip(call.path("group"), topic, Objects.requireNonNull(queueId), offset);
            return true;
        }));
    }
}
