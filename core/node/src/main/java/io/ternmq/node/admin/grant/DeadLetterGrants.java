package io.ternmq.node.admin.grant;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.DeadLetterAdmin;
import io.ternmq.admin.DeadLetterAdmin.Resolution;
import io.ternmq.admin.DeadLetterAdmin.Selection;
import io.ternmq.admin.JobAdmin;
import io.ternmq.admin.MessageAdmin;
import io.ternmq.admin.TopicView;
import io.ternmq.admin.common.Jobs;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.naming.Names;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A user who manages a group and may read its dead letters can retry, discard and purge them. A redrive also needs the right to
 * send to the topic, because every group of that topic receives it.
 */
final class DeadLetterGrants {
    /** Keeps one user from taking all the jobs that a shard can run. */
    static final int RUNNING_JOBS_MAX = LimitKind.USER_JOBS.max();

    static final Map<String, GrantRules.Rule> RULES = Map.ofEntries(
            Map.entry("deadLetters.retry", call -> resend(call, true)),
            Map.entry("deadLetters.redrive", call -> resend(call, false)),
            Map.entry("deadLetters.edit", call -> resend(call, false)),
            Map.entry("deadLetters.retryAt", call -> resendAt(call, true)),
            Map.entry("deadLetters.redriveAt", call -> resendAt(call, false)),
            Map.entry("deadLetters.startRetry", call -> start(call, true)),
            Map.entry("deadLetters.startRedrive", call -> start(call, false)),
            Map.entry("deadLetters.count", DeadLetterGrants::count),
            Map.entry("deadLetters.resolve", DeadLetterGrants::resolve),
            Map.entry("deadLetters.resolveEach", DeadLetterGrants::resolveEach),
            Map.entry("deadLetters.startResolve", DeadLetterGrants::startResolve),
            Map.entry("deadLetters.spans", DeadLetterGrants::purge),
            Map.entry("deadLetters.purge", DeadLetterGrants::purge),
            Map.entry("deadLetters.purgeWithin", DeadLetterGrants::purge),
            Map.entry("jobs.list", DeadLetterGrants::jobs),
            Map.entry("jobs.get", DeadLetterGrants::onJob),
            Map.entry("jobs.outcomes", DeadLetterGrants::onJob),
            Map.entry("jobs.stop", DeadLetterGrants::onJob));

    private DeadLetterGrants() {}

    private static String managedGroup(GrantedCall call) {
        call.user().requireManageGroup(call.subject());
        call.user().requireBrowse(Names.deadLetterTopic(call.subject()));
        return call.subject();
    }

    private static DeadLetterAdmin.DeadLetter resend(GrantedCall call, boolean isRetry) {
        String group = managedGroup(call);
        MessageAdmin.Edit edit = call.argument(2);
        DeadLetterAdmin.DeadLetter letter = call.asUser().deadLetters().get(group, call.argument(1));
        String offsetId = letter.message().offsetId(); // a hidden dead letter may have the same message id
        if (isRetry) {
            if (edit.body() != null) {
                call.requireSendRate();
            }
            return call.asOwner().deadLetters().retry(group, offsetId, edit);
        }
        String topic = edit.topic() == null ? letter.originTopic() : edit.topic();
        if (topic != null) { // else it is rejected, for lack of a destination
            call.user().requireSend(topic);
        }
        call.requireSendRate();
        return call.asOwner().deadLetters().redrive(group, offsetId, edit);
    }

    private static List<JobAdmin.StepOutcome> resendAt(GrantedCall call, boolean isRetry) {
        return call.asOwner().deadLetters().resendAt(managedGroup(call), scope(call, isRetry), call.argument(1));
    }

    private static DeadLetterAdmin.Counts count(GrantedCall call) {
        call.user().requireBrowse(Names.deadLetterTopic(call.subject()));
        List<String> readable = readableTopics(call);
        Selection selection = narrowed(call, readable);
        Resolution intended = call.call().arguments().get(1) == null ? null : permitted(call, readable);
        return call.asOwner().deadLetters().count(call.subject(), intended, selection, call.argument(3));
    }

    private static DeadLetterAdmin.Step resolve(GrantedCall call) {
        List<String> readable = readableTopics(call);
        Selection selection = narrowed(call, readable);
        Resolution resolution = permitted(call, readable);
        return call.asOwner()
                .deadLetters()
                .resolve(call.subject(), resolution, selection, call.argument(3), call.<Integer>argument(4));
    }

    /** The shard compares each dead letter's true origin with the permitted ones, so the caller's claim is harmless. */
    private static DeadLetterAdmin.Step resolveEach(GrantedCall call) {
        DeadLetterAdmin.Letters letters = call.argument(2);
        List<String> origins = letters.items().stream()
                .flatMap(letter -> Stream.ofNullable(letter.originTopic()))
                .distinct()
                .filter(call.user()::mayReceiveWithoutGroup)
                .toList();
        Resolution resolution = permitted(call, origins);
        if (letters.items().stream().anyMatch(DeadLetterAdmin.Letter::isEdited)) {
            call.requireSendRate();
        }
        return call.asOwner().deadLetters().resolveEach(call.subject(), resolution, letters);
    }

    private static JobAdmin.Job startResolve(GrantedCall call) {
        List<String> readable = readableTopics(call);
        Selection selection = narrowed(call, readable);
        Resolution resolution = permitted(call, readable);
        requireJobCapacity(call);
        return call.asOwner()
                .deadLetters()
                .startResolve(call.subject(), resolution, selection, call.argument(3), call.argument(4));
    }

    /** Returns the selected topics that the user may read. A deleted topic is among them only if it is named. */
    private static List<String> readableTopics(GrantedCall call) {
        List<String> named = call.<Selection>argument(2).topics();
        Stream<String> topics = named == null ? call.topics().stream().map(TopicView::name) : named.stream();
        return topics.filter(call.user()::mayReceiveWithoutGroup).toList();
    }

    private static Selection narrowed(GrantedCall call, List<String> readable) {
        Selection selection = call.argument(2);
        return call.user().mayRead() ? selection : selection.inTopics(readable);
    }

    /** Checks the call's resolution, and limits it to those of the readable topics that the user's grants cover. */
    private static Resolution permitted(GrantedCall call, List<String> readable) {
        managedGroup(call);
        Resolution resolution = call.argument(1);
        String target = resolution.topic();
        if (target != null) {
            call.user().requireSend(target);
        }
        boolean sendsToOrigin = resolution.action() == DeadLetterAdmin.Action.REDRIVE && target == null;
        return new Resolution(
                resolution.action(),
                target,
                readable.stream()
                        .filter(topic -> !sendsToOrigin || call.user().maySend(topic))
                        .toList());
    }

    private static JobAdmin.Job start(GrantedCall call, boolean isRetry) {
        String group = managedGroup(call);
        requireJobCapacity(call);
        return call.asOwner().deadLetters().startResend(group, scope(call, isRetry), call.argument(1));
    }

    private static void requireJobCapacity(GrantedCall call) {
        long running = jobs(call, call.asOwner().jobs().list())
                .filter(job -> job.state() == JobAdmin.State.RUNNING && mayManage(call, job))
                .count();
        if (running >= RUNNING_JOBS_MAX) {
            call.hit(LimitKind.USER_JOBS);
            throw new AdminException(
                    AdminException.Kind.BUSY,
                    "busy",
                    "jobs: " + running + " running in your groups, which is the limit; wait for one to finish");
        }
    }

    private static DeadLetterAdmin.Scope scope(GrantedCall call, boolean isRetry) {
        Principal user = call.user();
        return new DeadLetterAdmin.Scope(
                isRetry,
                call.topics().stream()
                        .map(TopicView::name)
                        .filter(topic -> user.mayReceiveWithoutGroup(topic) && (isRetry || user.maySend(topic)))
                        .toList());
    }

    private static @Nullable Object purge(GrantedCall call) {
        call.user().requireNoGuestOf(managedGroup(call));
        return call.run();
    }

    private static List<JobAdmin.Job> jobs(GrantedCall call) {
        call.user().requireList();
        return jobs(call, call.result()).toList();
    }

    /** A job's outcomes name dead letters, so it is shown only to readers and to those who manage its group. */
    private static Stream<JobAdmin.Job> jobs(GrantedCall call, List<JobAdmin.Job> all) {
        return all.stream()
                .filter(job -> mayManage(call, job)
                        || (job.group() != null && call.user().mayRead()));
    }

    private static boolean mayManage(GrantedCall call, JobAdmin.Job job) {
        return job.group() != null && call.user().mayManageGroup(job.group());
    }

    private static @Nullable Object onJob(GrantedCall call) {
        call.user().requireList();
        long id = call.argument(0);
        JobAdmin.Job job =
                jobs(call, List.of(call.asOwner().jobs().get(id))).findFirst().orElseThrow(() -> Jobs.unknown(id));
        if (!call.call().operation().isRead()) {
            call.user().requireManageGroup(Objects.requireNonNull(job.group()));
        }
        return call.run();
    }
}
