package io.ternmq.http.api;

import io.ternmq.broker.catalog.RetryPolicy;
import io.ternmq.broker.manage.GroupView;
import io.ternmq.broker.manage.Groups;
import io.ternmq.broker.manage.InFlight;
import io.ternmq.broker.manage.MemberView;
import io.ternmq.broker.manage.Resets;
import io.ternmq.http.call.Call;
import io.ternmq.http.call.Needed;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.Parameter;
import io.ternmq.http.call.Problem;
import io.ternmq.http.call.ProblemException;
import io.ternmq.http.call.Shape;
import io.ternmq.http.call.TimeText;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** REST resource for consumer groups: settings, offsets, members, lanes and offset resets. */
public final class GroupResource {
    private static final String GROUPS = Call.BASE + "/groups";
    private static final String GROUP = GROUPS + "/{group}";
    private static final Parameter<String> TEXT = Parameter.text("text", "Only groups whose names contain this text.");

    private static final Parameter<Groups.Sort> SORT =
            Parameter.oneOf("sort", Groups.Sort.class, "The sort order; by name by default.");

    private static final Parameter<String> ONLY_GROUP =
            Parameter.text("group", "Only consumers and producers of that group.");

    private static final int IN_FLIGHT_DEFAULT = 100;

    private GroupResource() {}

    /**
     * A request to create or update a group; omitted properties stay unchanged.
     *
     * @param retriesMax the number of redeliveries before a message is dead-lettered
     * @param retryDelays the delay before each retry, such as ["10s", "1m"]; the last one applies to all later retries
     * @param attributes attributes to set; an empty value removes one
     */
    public record GroupBody(
            @Nullable Boolean consumeEnabled,
            @Nullable Boolean broadcastEnabled,
            @Nullable Boolean ordered,
            @Nullable Integer retriesMax,
            @Nullable List<String> retryDelays,
            @Nullable Map<String, String> attributes) {
        static final GroupBody NOTHING = new GroupBody(null, null, null, null, null, null);

        Groups.Change change() {
            return new Groups.Change(
                    consumeEnabled,
                    broadcastEnabled,
                    ordered,
                    retriesMax,
                    retryDelays == null ? null : RetryPolicy.Custom.ofRetries(delaysMs(retryDelays)),
                    attributes);
        }

        private static List<Long> delaysMs(List<String> texts) {
            return texts.stream()
                    .map(text -> {
                        Duration delay = TimeText.duration(text);
                        if (delay == null) {
                            throw new ProblemException(
                                    Problem.wrongValue("retryDelays", text, "durations such as 10s or PT1M"));
                        }
                        return delay.toMillis();
                    })
                    .toList();
        }
    }

    /**
     * A request to reset a group's offsets. Exactly one of {@code to}, {@code time} and {@code offset} must be set.
     *
     * @param time resets to the first message stored at or after this time
     * @param preview whether to report the effect without changing anything
     */
    public record ResetBody(
            @Nullable String topic,
            @Nullable Integer partition,
            Resets.@Nullable Edge to,
            @Nullable Instant time,
            @Nullable Long offset,
            boolean preview) {}

    /**
     * A request to copy offsets from another group.
     *
     * @param from the source group
     * @param topic by default, all topics that the source group has consumed
     */
    public record CopyBody(@Nullable String from, @Nullable String topic) {}

    /** A message that the group should skip permanently. */
    public record SkipBody(
            @Nullable String topic,
            @Nullable Integer partition,
            @Nullable Long offset) {}

    public static List<Operation> operations() {
        return List.of(
                Operation.get(GROUPS, "Lists consumer groups with their lag.")
                        .with(TEXT, SORT, Call.CURSOR, Call.LIMIT)
                        .needs(Needed.LOGIN)
                        .answers(Shape.page(GroupView.class), GroupResource::list),
                Operation.get(GROUP, "Shows a group with its offsets in each partition.")
                        .needs(Needed.LOGIN)
                        .answers(
                                Shape.of(GroupView.class),
                                call -> call.answer(desk -> desk.groups().get(call.path("group")))),
                Operation.put(GROUP, "Creates a group, or updates the given properties.")
                        .takes(GroupBody.class)
                        .noted("group set", "group")
                        .needs(Needed.LOGIN)
                        .answers(Shape.of(GroupView.class), GroupResource::put),
                Operation.delete(GROUP, "Deletes a group and its offsets. Its dead letters are kept.")
                        .noted("group delete", "group")
                        .needs(Needed.LOGIN)
                        .answers(
                                Shape.of(GroupView.class),
                                call -> call.answer(desk -> desk.groups().delete(call.path("group")))),
                Operation.get(GROUP + "/members", "Lists the connected members of a group.")
                        .needs(Needed.LOGIN)
                        .answers(
                                Shape.list(MemberView.class),
                                call -> call.answerList(desk -> desk.groups().members(call.path("group")))),
                Operation.get(GROUP + "/lanes", "Lists the open lanes of a group.")
                        .needs(Needed.LOGIN)
                        .answers(
                                Shape.list(Groups.LaneView.class),
                                call -> call.answerList(desk -> desk.groups().lanes(call.path("group")))),
                Operation.post(
                                GROUP + "/reset",
                                "Resets a group's offsets in a topic and notifies its members; with preview, only reports" + " the effect. Rejected while pull consumers that track their own offsets are connected.")
                        .takes(ResetBody.class)
                        .noted("group reset", "group")
                        .needs(Needed.LOGIN)
                        .answers(Shape.of(Resets.Reset.class), GroupResource::reset),
                Operation.post(GROUP + "/copy", "Copies another group's offsets to this group.")
                        .takes(CopyBody.class)
                        .noted("group copy", "group")
                        .answers(Shape.of(GroupView.class), GroupResource::copy),
                Operation.get(
                                GROUP + "/in-flight",
                                "Lists leased messages that are not acknowledged yet, oldest first, with the member that " + "holds each and since when.")
                        .with(Call.LIMIT)
                        .needs(Needed.LOGIN)
                        .answers(Shape.list(InFlight.Given.class), call -> {
                            int limit = call.get(Call.LIMIT, IN_FLIGHT_DEFAULT);
                            call.answerList(desk -> desk.inFlight().list(call.path("group"), limit));
                        }),
                Operation.post(
                                GROUP + "/skip",
                                "Permanently skips a message that the group cannot process: one in flight, or the next " + "one of a partition.")
                        .takes(SkipBody.class)
                        .noted("group skip", "group")
                        .needs(Needed.LOGIN)
                        .answers(Shape.NOTHING, GroupResource::skip),
                Operation.get(Call.BASE + "/connections", "Lists connected clients by group.")
                        .with(ONLY_GROUP, Call.CURSOR, Call.LIMIT)
                        .needs(Needed.LOGIN)
                        .answers(Shape.page(MemberView.class), GroupResource::connections));
    }

    private static void list(Call call) {
        String text = call.get(TEXT, "");
        Groups.Sort sort = call.get(SORT, Groups.Sort.NAME);
        var page = call.page();
        call.answerPage(desk -> desk.groups().list(text, sort, page));
    }

    private static void put(Call call) {
        Groups.Change change = call.body(GroupBody.class, GroupBody.NOTHING).change();
        call.answer(desk -> desk.groups().put(call.path("group"), change));
    }

    private static void copy(Call call) {
        CopyBody body = call.body(CopyBody.class);
        String from = Problem.needed("from", body.from, "the group to copy offsets from");
        call.answer(desk -> {
            GroupView unused = desk.groups().get(from); // rejects an unknown group
            desk.resets().copy(from, call.path("group"), body.topic);
            return desk.groups().get(call.path("group"));
        });
    }

    private static void reset(Call call) {
        ResetBody body = call.body(ResetBody.class);
        String topic = Problem.needed("topic", body.topic, "the topic whose offsets to reset");
        Resets.Target target = new Resets.Target(topic, body.partition, body.to, body.time, body.offset);
        if (body.preview) {
            call.doNotNote();
        }
        call.answer(desk -> desk.resets().reset(call.path("group"), target, body.preview));
    }

    private static void skip(Call call) {
        SkipBody body = call.body(SkipBody.class);
        String topic = Problem.needed("topic", body.topic, "the message's topic");
        int partition = Problem.needed("partition", body.partition, "its partition");
        long offset = Problem.needed("offset", body.offset, "its offset");
        call.ask(
                desk -> {
                    desk.inFlight().skip(call.path("group"), topic, partition, offset);
                    return true;
                },
                done -> call.done());
    }

    private static void connections(Call call) {
        var page = call.page();
        String group = call.get(ONLY_GROUP, "");
        call.answerPage(desk -> desk.clients().list(group, page));
    }
}
