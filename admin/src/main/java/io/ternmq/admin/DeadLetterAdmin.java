package io.ternmq.admin;

import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Manages dead letters: messages that have used up their retries. An operation throws if the group has never had a
 * dead letter.
 *
 * <p>A <em>retry</em> delivers a dead letter again to its own group only. A <em>redrive</em> publishes it to a topic, so
 * that every group of that topic receives it. Both keep the dead letter and, atomically, mark it as resolved. A
 * <em>discard</em> only marks it. Released names call every resolved dead letter <em>redriven</em>.
 *
 * <p>Many dead letters are resolved in two phases, which {@link io.ternmq.admin.common.DeadLetterTriage} runs:
 * {@link #count} makes the plan, and {@link #resolve} or {@link #startResolve} stays within its spans.
 */
public interface DeadLetterAdmin {
    int IDS_MAX = 1_000;

    int OFFSETS_MAX = 100;

    /** The most dead letters that one call resolves. */
    int STEP_MAX = 1_000;

    /** Returns the groups with dead letters that the caller may read, sorted by name. */
    @Requires(Role.APPLICATION)
    List<Summary> summaries();

    /** Returns a page of the group's dead letters, with bodies truncated to {@code bodyBytesMax}. */
    @Requires(Role.APPLICATION)
    Page<DeadLetter> list(
            @Name(Name.Of.GROUP) String group,
            boolean newestFirst,
            MessageQuery.Filter filter,
            Page.Request page,
            int bodyBytesMax);

    /**
     * Searches dead letters, newest first. With a filter, a page may be empty and still have a next page.
     *
     * @param group null for all groups, which requires the reader role
     */
    @Requires(Role.APPLICATION)
    Page<DeadLetter> search(@Name(Name.Of.GROUP) @Nullable String group, MessageQuery.Filter filter, Page.Request page);

    /**
     * Lists the selected dead letters. A page may be empty and still have a next page.
     *
     * @param group null for all groups, which requires the reader role
     */
    @Requires(Role.APPLICATION)
    Page<DeadLetter> select(
            @Name(Name.Of.GROUP) @Nullable String group,
            Selection selection,
            boolean newestFirst,
            Page.Request page,
            int bodyBytesMax);

    /**
     * Counts some of the selected dead letters that are unresolved. Call it again with the result's spans until they
     * are finished.
     *
     * @param intended what the caller plans to do with them, whose target must exist; null to only count
     * @param spans one for each shard; empty for all dead letters that exist now
     */
    Counts count(
            @Name(Name.Of.GROUP) String group, @Nullable Resolution intended, Selection selection, List<Span> spans);

    /**
     * Resolves some of the selected dead letters that are unresolved, oldest first. Call it again with the result's spans
     * until they are finished.
     *
     * @param countMax 1 to {@value #STEP_MAX}
     */
    @Audited(
            value = "dlq",
            parameters = {"subject", "*", "selection"},
            result = "result")
    Step resolve(
            @Name(Name.Of.GROUP) String group,
            Resolution resolution,
            Selection selection,
            List<Span> spans,
            int countMax);

    /**
     * Resolves these dead letters of one shard, each with its own edit.
     *
     * @return a step without spans, which has attempted all of them
     */
    @Audited(
            value = "dlq",
            parameters = {"subject", "*", "letters"},
            result = "result")
    Step resolveEach(@Name(Name.Of.GROUP) String group, Resolution resolution, Letters letters);

    /**
     * Starts a job that repeats {@link #resolve}. Track it through {@link JobAdmin}.
     *
     * @param spans as {@link #count} has finished them; ignored, like the selection, if the options have ids
     */
    @Audited(
            value = "dlq",
            parameters = {"subject", "*", "selection", "spans", "*"},
            result = "*")
    JobAdmin.Job startResolve(
            @Name(Name.Of.GROUP) String group,
            Resolution resolution,
            Selection selection,
            List<Span> spans,
            Redrive options);

    /** Deletes the dead letters up to the ends of these spans, including resolved ones, and returns their number. */
    @Audited(
            value = "dlq purge",
            parameters = {"subject", "spans"},
            result = "purged")
    long purgeWithin(@Name(Name.Of.GROUP) String group, List<Span> spans);

    /** Returns a span for each shard, whose count is that of all its dead letters, including resolved ones. */
    List<Span> spans(@Name(Name.Of.GROUP) String group);

    @Requires(Role.APPLICATION)
    DeadLetter get(@Name(Name.Of.GROUP) String group, String id);

    /**
     * Delivers a dead letter to its group again, under its original topic and with a fresh attempt count. Returns the
     * dead letter as it was before this call.
     *
     * @param edit must not name a topic
     */
    @Audited(
            value = "dlq retry",
            parameters = {"subject", "id", "*"})
    DeadLetter retry(@Name(Name.Of.GROUP) String group, String id, MessageAdmin.Edit edit);

    /** Like {@link #startRedrive}, but delivers the dead letters to their own group only. */
    @Audited(value = "dlq retry", result = "*")
    JobAdmin.Job startRetry(@Name(Name.Of.GROUP) String group, Redrive options);

    /** Like {@link #redriveAt}, but delivers the dead letters to their own group only. */
    @Audited(
            value = "dlq retry",
            parameters = {"subject", "offsets"})
    List<JobAdmin.StepOutcome> retryAt(@Name(Name.Of.GROUP) String group, Batch batch);

    /**
     * Sends a dead letter to its original topic again and marks it as redriven. Returns the dead letter as it was
     * before this call.
     */
    @Audited(
            value = "dlq redrive",
            parameters = {"subject", "id", "*"})
    DeadLetter redrive(@Name(Name.Of.GROUP) String group, String id, MessageAdmin.Edit edit);

    /**
     * The same as {@link #redrive}, but recorded in the audit log as {@code dlq edit}, the action name that the
     * command line uses.
     */
    @Audited(
            value = "dlq edit",
            parameters = {"subject", "id", "*"})
    default DeadLetter edit(@Name(Name.Of.GROUP) String group, String id, MessageAdmin.Edit edit) {
        return redrive(group, id, edit);
    }

    /** Starts a job that redrives many dead letters. Track it through {@link JobAdmin}. */
    @Audited(value = "dlq redrive", result = "*")
    JobAdmin.Job startRedrive(@Name(Name.Of.GROUP) String group, Redrive redrive);

    /**
     * Reads one shard's dead letters from an offset on. The page's cursor is the offset to continue at.
     *
     * @param onlyLeft whether to skip those that were redriven; a page may then be empty and still have a next page
     */
    @Requires(Role.APPLICATION)
    Page<DeadLetter> read(
            @Name(Name.Of.GROUP) String group, long offset, boolean onlyLeft, int countMax, int bodyBytesMax);

    /**
     * Redrives one shard's dead letters at these offsets, in this order. The call may stop early, but always attempts
     * at least the first offset. A dead letter is skipped if it has no destination topic. It is also skipped if it is
     * already marked as redriven, so that concurrent runs do not send it twice. In both cases its outcome reports the
     * problem.
     *
     * @return an outcome for each offset that was attempted
     */
    @Audited(
            value = "dlq redrive",
            parameters = {"subject", "offsets"})
    List<JobAdmin.StepOutcome> redriveAt(@Name(Name.Of.GROUP) String group, Batch batch);

    /** Like {@link #startRetry} or {@link #startRedrive}. A dead letter outside the scope fails its step. */
    @Audited(value = "dlq resend", result = "*")
    JobAdmin.Job startResend(@Name(Name.Of.GROUP) String group, Scope scope, Redrive options);

    /** Like {@link #retryAt} or {@link #redriveAt}. The outcome of a dead letter outside the scope is a problem. */
    @Audited(
            value = "dlq resend",
            parameters = {"subject", "scope", "offsets"})
    List<JobAdmin.StepOutcome> resendAt(@Name(Name.Of.GROUP) String group, Scope scope, Batch batch);

    /** Deletes all of a group's dead letters and returns the previous counts. */
    @Audited(value = "dlq purge", result = "*")
    Summary purge(@Name(Name.Of.GROUP) String group);

    /**
     * @param count the retained dead letters
     * @param left the dead letters that are unresolved
     */
    record Summary(@Name(Name.Of.GROUP) String group, long count, long left) implements Audited.Result {
        @Override
        public Map<String, String> auditDetails() {
            return new TreeMap<>(Map.of("purged", Long.toString(count), "unresolved", Long.toString(left)));
        }

        public Summary merge(Summary other) {
            return new Summary(group, count + other.count, left + other.left);
        }
    }

    /** @param originTopic its original topic; null if unknown */
    record DeadLetter(
            @Name(Name.Of.GROUP) String group,
            MessageView message,
            @Name @Nullable String originTopic,
            boolean isRedriven) {}

    /**
     * Conditions that a dead letter must meet. A null component matches everything.
     *
     * @param error a part of the last error, in which {@code *} stands for any text; empty for those without an error;
     *     or the result of {@link #exactly}
     * @param topics its original topic is one of these
     * @param from the earliest time at which it became a dead letter, inclusive
     * @param to the latest such time, exclusive
     * @param fromOffset the lowest offset in each shard
     * @param onlyLeft whether a list leaves out those that are resolved, as counting and resolving always do
     */
    record Selection(
            @Nullable String error,
            @Name @Nullable List<String> topics,
            @Nullable Instant from,
            @Nullable Instant to,
            MessageQuery.Filter filter,
            long fromOffset,
            boolean onlyLeft) {
        private static final String EXACT = "\0=";

        public static final Selection ALL = of(MessageQuery.Filter.ALL);

        public Selection {
            if (from != null && to != null && to.isBefore(from)) {
                throw AdminException.invalid("to: " + to + " (expected: not before the start, " + from + ")");
            }
        }

        /**
         * Returns the error condition for just the dead letters that a {@link Cause} counts. It is no component of its
         * own, because a leader of an older version would ignore that, and select more. This way it selects none.
         */
        public static String exactly(String error) {
            return EXACT + error;
        }

        /** Returns the argument of {@link #exactly}; null for any other condition. */
        public @Nullable String exactError() {
            return error != null && error.startsWith(EXACT) ? error.substring(EXACT.length()) : null;
        }

        public static Selection of(MessageQuery.Filter filter) {
            return new Selection(null, null, null, null, filter, 0, false);
        }

        public Selection inTopics(List<String> others) {
            return new Selection(error, others, from, to, filter, fromOffset, onlyLeft);
        }

        public Selection left() {
            return new Selection(error, topics, from, to, filter, fromOffset, true);
        }

        /** Names only the conditions that are set, to keep the audit log entry short. */
        @Override
        public String toString() {
            var text = new StringJoiner(", ").setEmptyValue("all");
            String[] names = {
                exactError() == null ? "error" : "exact error", "topics", "from", "to", "key", "tag", "sql", "text"
            };
            @Nullable
            Object[] values = {
                exactError() == null ? error : exactError(),
                topics,
                from,
                to,
                filter.key(),
                filter.tag(),
                filter.sql(),
                filter.text()
            };
            for (int i = 0; i < names.length; i++) {
                if (values[i] != null) {
                    text.add(names[i] + "=" + values[i]);
                }
            }
            return text.toString();
        }
    }

    enum Action {
        RETRY,
        REDRIVE,
        DISCARD;

        public String verb() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * What to do with dead letters.
     *
     * @param topic where a redrive sends them; null for their original topics
     * @param permitted the only original topics whose dead letters the caller's grants cover; null for all
     */
    record Resolution(
            Action action,
            @Name @Nullable String topic,
            @Name @Nullable List<String> permitted) {
        public Resolution {
            if (topic != null && action != Action.REDRIVE) {
                throw AdminException.invalid("topic: " + topic + " (expected: none in a " + action.verb()
                        + "; a redrive can change the topic)");
            }
        }

        public static Resolution of(Action action, @Nullable String topic) {
            return new Resolution(action, topic, null);
        }
    }

    /**
     * The offsets of one shard's dead letters that a plan covers. Later ones may be resent messages that have failed
     * again, and nobody has seen them in the plan.
     *
     * @param next where the work continues
     * @param end exclusive
     * @param lastMs the store time of the last one, which shows whether the offsets were reused after a purge
     * @param count how many of those before {@code next} were counted
     */
    record Span(long next, long end, long lastMs, long count) {
        public static final Span EMPTY = new Span(0, 0, 0, 0);

        public Span {
            if (next < 0 || end < 0 || count < 0) {
                throw AdminException.invalid("span: " + next + ".." + end + " (expected: no negative number)");
            }
        }

        public boolean isFinished() {
            return next >= end;
        }

        public Span restarted() {
            return new Span(0, end, lastMs, 0);
        }

        @Override
        public String toString() {
            return count + " before offset " + end;
        }
    }

    /**
     * The number of dead letters with one error and original topic.
     *
     * @param error empty if none was reported; with {@code *} for numbers and ids that vary; null for all further errors,
     *     if there are too many
     * @param topic null if it is unknown, or if there are too many
     */
    record Cause(@Nullable String error, @Name @Nullable String topic, long count) {}

    record Counts(List<Span> spans, List<Cause> causes) {}

    /**
     * What one call has done.
     *
     * @param resolved by the topic that has received them, or else by their original topic, which is empty if unknown
     */
    record Step(List<Span> spans, @Name Map<String, Long> resolved, List<Failure> failures) {
        public long resolvedCount() {
            return resolved.values().stream().mapToLong(Long::longValue).sum();
        }

        @Override
        public String toString() {
            return resolvedCount() + " resolved, " + failures.size() + " failed";
        }
    }

    /** A dead letter that could not be resolved, and stays as it is. */
    record Failure(long offset, String id, @Name String problem) {
        /** The problem of a dead letter that is resolved already. */
        public static final String RESOLVED = "it was redriven before";
    }

    /**
     * A dead letter that the caller has read.
     *
     * @param edit its topic is ignored
     */
    record Letter(
            long offset,
            String offsetId,
            String id,
            @Name @Nullable String originTopic,
            MessageAdmin.Edit edit) {
        public static Letter of(DeadLetter letter, MessageAdmin.Edit edit) {
            MessageView message = letter.message();
            return new Letter(message.offset(), message.offsetId(), message.id(), letter.originTopic(), edit);
        }

        public boolean isEdited() {
            return edit.body() != null
                    || !Objects.requireNonNullElse(edit.properties(), Map.of()).isEmpty();
        }
    }

    /** @param skipsResolved whether a dead letter that is resolved already fails, instead of being sent again */
    record Letters(List<Letter> items, boolean skipsResolved) {
        public Letters {
            long count = items.stream().mapToLong(Letter::offset).distinct().count();
            if (items.isEmpty() || items.size() > STEP_MAX || count < items.size()) {
                throw AdminException.invalid("dead letters: " + items.size() + " at " + count
                        + " offsets (expected: 1.." + STEP_MAX + " different ones)");
            }
        }

        /** Leaves out the edits, because bodies are never written to the audit log. */
        @Override
        public String toString() {
            var offsets = items.stream().mapToLong(Letter::offset).summaryStatistics();
            return items.size() + " of " + offsets.getMin() + ".." + offsets.getMax() + ", "
                    + items.stream().filter(Letter::isEdited).count() + " edited";
        }
    }

    /**
     * The options of a retry or redrive job.
     *
     * @param ids the dead letters to redrive, in this order; null for all that were not redriven yet, oldest first
     * @param perSecond the rate limit in each shard
     * @param jobId the id under which all shards run the job; null to let the server choose the id
     */
    record Redrive(
            @Nullable List<String> ids,
            int perSecond,
            @Nullable Long jobId) {
        public Redrive {
            if (ids != null && (ids.isEmpty() || ids.size() > IDS_MAX)) {
                throw AdminException.invalid("ids: " + ids.size() + " ids (expected: 1.." + IDS_MAX + ")");
            }
        }
    }

    /**
     * The dead letters that a user's grants allow it to resend.
     *
     * @param topics their original topics
     */
    record Scope(boolean isRetry, @Name List<String> topics) {}

    record Batch(List<Long> offsets) {
        public Batch {
            if (offsets.isEmpty() || offsets.size() > OFFSETS_MAX) {
                throw AdminException.invalid(
                        "offsets: " + offsets.size() + " offsets (expected: 1.." + OFFSETS_MAX + ")");
            }
        }

        /** Summarizes the offsets as a count and a range, to keep the audit log entry short. */
        @Override
        public String toString() {
            return offsets.size() == 1
                    ? offsets.get(0).toString()
                    : offsets.size() + " of " + Collections.min(offsets) + ".." + Collections.max(offsets);
        }
    }
}
