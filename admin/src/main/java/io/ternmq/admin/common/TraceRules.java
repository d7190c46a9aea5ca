package io.ternmq.admin.common;

import io.ternmq.admin.Merges;
import io.ternmq.admin.MessageAdmin;
import io.ternmq.admin.MessageTrace;
import io.ternmq.admin.MessageTrace.Failure;
import io.ternmq.admin.MessageTrace.GroupTrace;
import io.ternmq.admin.MessageTrace.Report;
import io.ternmq.admin.MessageTrace.Standing;
import io.ternmq.admin.MessageView;
import io.ternmq.admin.OffsetAdmin;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The rules that derive a message's state in each group from the group's progress and from the message's copies. */
public record TraceRules(Storage storage) {
    /** The maximum number of groups in a trace. */
    public static final int GROUPS_MAX = 100;

    /** What an engine knows about one message. */
    public interface Storage {
        /** Returns the message with its whole body. */
        MessageView message();

        /** Returns the groups that consume the message's topic, up to one more than {@link #GROUPS_MAX}. */
        List<String> groups();

        /**
         * Returns the messages with the same id that only this group receives, or that are its dead letters. Leaves out
         * those of a deleted topic of the same name, which may have had a message with the same id.
         */
        List<Copy> copies(String group);

        /** Orders messages with the same store time, oldest first. If it cannot, a copy follows the message. */
        Comparator<MessageView> tieBreak();

        /** @param stored the message or one of its copies */
        Progress progress(String group, MessageView stored);

        /** Returns a retry that is not yet in the group's retry topic, because it is not due. */
        Optional<DelayedRetry> delayedRetry(String group);

        /** Returns the events that clients reported, in any order. */
        List<Report> reports();
    }

    /**
     * A copy of the message that a failure, or the retry of a dead letter, has left for one group.
     *
     * @param stored its body may be missing
     * @param originTopic the topic of the message that was copied
     * @param failedMs the time of the failure as the copy states it, which may be anything
     */
    public record Copy(
            MessageView stored,
            boolean isDead,
            @Nullable String originTopic,
            @Nullable String failedMs,
            @Nullable String reason) {
        /** An operator's retry of a dead letter starts with no attempts, and is not a failure. */
        private boolean isFailure() {
            return isDead || stored.attempts() > 0;
        }

        private Failure failure() {
            return new Failure(
                    failedMs != null && failedMs.matches("\\d{1,15}")
                            ? Instant.ofEpochMilli(Long.parseLong(failedMs))
                            : stored.stored(),
                    isDead
                            ? stored.attempts() + 1
                            : Math.max(1, stored.attempts()), // a dead letter's count excludes the first attempt
                    stored.sender().isEmpty() ? null : stored.sender(),
                    reason,
                    isDead);
        }
    }

    /**
     * A group's progress at one stored message.
     *
     * @param isDelivered whether the group has received or skipped it
     * @param inFlight null unless it is delivered and not acknowledged
     */
    public record Progress(boolean isDelivered, OffsetAdmin.@Nullable Given inFlight) {}

    public record DelayedRetry(Copy copy, Instant due) {}

    /** Implements {@link MessageAdmin#trace}. */
    public MessageTrace trace() {
        List<Report> reports = storage.reports().stream()
                .sorted(Comparator.comparing(Report::time))
                .toList();
        List<String> names = storage.groups();
        List<GroupTrace> groups =
                names.stream().sorted().limit(GROUPS_MAX).map(this::trace).toList();
        return new MessageTrace(
                storage.message(), groups, reports, !reports.isEmpty(), names.size() > GROUPS_MAX ? true : null, null);
    }

    private GroupTrace trace(String group) {
        List<Copy> copies = copies(group);
        GroupTrace trace = trace(group, copies);
        if (trace.standing() != Standing.DONE) {
            return trace;
        }
        // A failure after the copies were read ends the lease too, and looks like an acknowledgement.
        List<Copy> current = copies(group);
        return current.size() > copies.size() ? trace(group, current) : trace;
    }

    private List<Copy> copies(String group) {
        return storage.copies(group).stream()
                .filter(copy -> storage.message().topic().equals(copy.originTopic))
                .toList();
    }

    private GroupTrace trace(String group, List<Copy> copies) {
        MessageView message = storage.message();
        var attempts = new Attempts(
                group,
                copies.stream().filter(Copy::isFailure).map(Copy::failure).toList());
        List<Copy> history = new ArrayList<>(copies);
        history.add(0, new Copy(message, false, null, null, null));
        history.sort(Comparator.comparing(
                Copy::stored, Comparator.comparing(MessageView::stored).thenComparing(storage.tieBreak())));
        int latest = history.size() - 1;
        Standing undelivered = null;
        for (int i = latest; i >= 0; i--) {
            Copy copy = history.get(i);
            if (copy.isDead) {
                continue;
            }
            Progress progress = storage.progress(group, copy.stored);
            OffsetAdmin.Given given = progress.inFlight;
            // A delivery without a start time comes from a checkpoint, which may be older than a later copy.
            if (given != null && (i == latest || given.since() != null)) {
                return attempts.inFlight(given);
            }
            if (undelivered == null && !progress.isDelivered) {
                undelivered = copy.originTopic == null ? Standing.WAITING : Standing.RETRYING;
            }
        }
        if (history.get(latest).isDead) {
            return attempts.in(Standing.DEAD);
        }
        return undelivered != null
                ? attempts.in(undelivered)
                : storage.delayedRetry(group).map(attempts::delayed).orElseGet(() -> attempts.in(Standing.DONE));
    }

    private record Attempts(String group, List<Failure> failures) {
        GroupTrace inFlight(OffsetAdmin.Given given) {
            return given.standing() == OffsetAdmin.LeaseState.HELD
                    ? trace(Standing.HELD, given.attempts(), given.holder(), given.until())
                    : trace(Standing.RETRYING, given.attempts(), null, given.until());
        }

        GroupTrace delayed(DelayedRetry retry) {
            return new Attempts(group, Merges.concat(failures, List.of(retry.copy.failure())))
                    .trace(Standing.RETRYING, 0, null, retry.due);
        }

        GroupTrace in(Standing standing) {
            return trace(standing, 0, null, null);
        }

        private GroupTrace trace(Standing standing, int deliveries, @Nullable String holder, @Nullable Instant until) {
            return new GroupTrace(
                    group,
                    standing,
                    failures.stream().mapToInt(Failure::attempt).reduce(deliveries, Math::max),
                    failures.stream()
                            .sorted(Comparator.comparing(Failure::time))
                            .toList(),
                    holder,
                    until);
        }
    }
}
