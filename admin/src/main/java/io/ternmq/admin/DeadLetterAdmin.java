package io.ternmq.admin;

import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Manages dead letters: messages that have used up their retries. An operation throws if the group has never had a
 * dead letter.
 *
 * <p>A <em>retry</em> delivers a dead letter again to its own group only. A <em>redrive</em> publishes it to a topic, so
 * that every group of that topic receives it. Both keep the dead letter and, atomically, mark it as redriven.
 */
public interface DeadLetterAdmin {
    int IDS_MAX = 1_000;

    int OFFSETS_MAX = 100;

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
    @Audited("dlq retry")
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
    @Audited("dlq redrive")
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
    @Audited("dlq resend")
    JobAdmin.Job startResend(@Name(Name.Of.GROUP) String group, Scope scope, Redrive options);

    /** Like {@link #retryAt} or {@link #redriveAt}. The outcome of a dead letter outside the scope is a problem. */
    @Audited(
            value = "dlq resend",
            parameters = {"subject", "scope", "offsets"})
    List<JobAdmin.StepOutcome> resendAt(@Name(Name.Of.GROUP) String group, Scope scope, Batch batch);

    /** Deletes all of a group's dead letters and returns the previous counts. */
    @Audited("dlq purge")
    Summary purge(@Name(Name.Of.GROUP) String group);

    /**
     * @param count the retained dead letters
     * @param left the dead letters that have been neither retried nor redriven yet
     */
    record Summary(@Name(Name.Of.GROUP) String group, long count, long left) {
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
