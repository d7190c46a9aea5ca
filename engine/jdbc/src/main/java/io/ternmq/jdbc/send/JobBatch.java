package io.ternmq.jdbc.send;

import io.ternmq.jdbc.send.JobChange.Result;
import io.ternmq.jdbc.sql.SentId;
import io.ternmq.protocol.send.JobOutcome;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides the job requests of one transaction in their order, on copies of the rows that {@link JobRows} has locked.
 * A job that a later request of the batch removes is never written. Not thread-safe.
 *
 * <p>PostgreSQL inserts a new key only with its final values, so a duplicate key means that another transaction came
 * first. After any conflict the batch is halved, until the key that is held waits alone.
 */
final class JobBatch {
    private final long nowMs;
    private final Map<SentId, Row> rows;
    private final Map<SentId, Job> pending = new HashMap<>();
    private final Set<Job> added = new LinkedHashSet<>();
    private final List<Job> removed = new ArrayList<>();

    /** A row of {@code tern_sent}, for a job's key, a request or a message id. */
    static final class Row {
        final SentId id;
        final boolean isStored;
        boolean isChanged;
        long untilMs;
        int no = -1;

        /** For a key: when the series of replacements began, a space, and the message's id. */
        @Nullable
        String handle;

        private long pos;

        /** The new job that the row points to, whose number is not known until it has been inserted. */
        private @Nullable Job job;

        /** Creates the row of an id that the table lacks. */
        Row(SentId id) {
            this.id = id;
            this.isStored = false;
            this.handle = "";
        }

        Row(SentId id, long untilMs, int no, long pos, @Nullable String handle) {
            this.id = id;
            this.isStored = true;
            this.untilMs = untilMs;
            this.no = no;
            this.pos = pos;
            this.handle = handle;
        }

        long pos() {
            return job == null ? pos : job.seq;
        }

        /** Returns the job that a key's row points to. */
        Job storedJob() {
            String text = Objects.requireNonNull(handle);
            int space = text.indexOf(' ');
            return new Job(null, pos, text.substring(space + 1), Long.parseLong(text, 0, space, 10));
        }

        private void set(long newUntilMs, int newNo, @Nullable Job newJob, @Nullable String newHandle) {
            untilMs = newUntilMs;
            no = newNo;
            pos = -1;
            job = newJob;
            handle = newHandle;
            isChanged = true;
        }

        private void expire() {
            untilMs = 0;
            isChanged = true;
        }
    }

    /** A row of {@code tern_waiting}. */
    static final class Job {
        /** Null if an earlier transaction has stored the job. */
        final @Nullable JobChange change;

        final String messageId;
        final long sinceMs;
        long seq;
        long dueMs;

        private Job(@Nullable JobChange change, long seq, String messageId, long sinceMs) {
            this.change = change;
            this.seq = seq;
            this.messageId = messageId;
            this.sinceMs = sinceMs;
        }
    }

    /**
     * @param rows of all ids that the requests and the stored jobs have, by {@link SentId#row}
     * @param stored the keys' jobs
     */
    JobBatch(long nowMs, Map<SentId, Row> rows, Map<SentId, Job> stored) {
        this.nowMs = nowMs;
        this.rows = rows;
        pending.putAll(stored);
    }

    Result decide(JobChange change) {
        Row request = change.requestId() == null ? null : row(change.requestId());
        if (request != null && request.untilMs > nowMs) {
            return new Result(JobOutcome.ofCode(request.no), Long.MAX_VALUE);
        }
        Job before = pending.get(change.key());
        before = before != null && before.dueMs > nowMs ? before : null;
        JobOutcome outcome = change.request().outcome(before != null);
        SentId messageId = change.messageId();
        if (outcome.storesMessage() && messageId != null && row(messageId).untilMs > nowMs) {
            outcome = JobOutcome.SKIPPED;
        }
        remember(change.requestId(), outcome, null);
        for (SentId abandoned : change.abandonedIds()) {
            remember(abandoned, JobOutcome.SKIPPED, null);
        }
        long dueMs = Long.MAX_VALUE;
        if (outcome.storesMessage()) {
            Job job = add(change, before == null ? nowMs : before.sinceMs);
            remember(messageId, outcome, job);
            dueMs = job.dueMs;
        } else if (outcome == JobOutcome.CANCELLED) {
            pending.remove(change.key());
            row(change.key()).expire();
        }
        if (outcome.removesPending()) {
            remove(change, Objects.requireNonNull(before));
        }
        return new Result(outcome, dueMs);
    }

    /** Keeps the outcome under a request or a message id, unless that has one already. */
    private void remember(@Nullable SentId id, JobOutcome outcome, @Nullable Job job) {
        if (id != null && row(id).untilMs <= nowMs) {
            row(id).set(nowMs + id.windowMs(), outcome.code(), job, null);
        }
    }

    private Job add(JobChange change, long sinceMs) {
        var job = new Job(change, 0, change.message().id(), sinceMs);
        job.dueMs = change.request().dueMs(change.wantedMs(), sinceMs, nowMs);
        added.add(job);
        pending.put(change.key(), job);
        row(change.key()).set(job.dueMs, -1, job, sinceMs + " " + job.messageId);
        return job;
    }

    private void remove(JobChange change, Job job) {
        boolean isNew = added.remove(job);
        if (!isNew) {
            removed.add(job);
        }
        for (SentId id : JobChange.messageIds(change.topic(), change.request().key(), job.messageId)) {
            Row row = rows.get(id);
            if (row != null && (isNew ? row.job == job : row.job == null && row.pos == job.seq)) {
                row.expire();
            }
        }
    }

    private Row row(SentId id) {
        return Objects.requireNonNull(rows.get(id.row()));
    }

    /** Returns the jobs to insert, in the order of their requests. */
    Collection<Job> added() {
        return added;
    }

    /** Returns the stored jobs to delete. */
    List<Job> removed() {
        return removed;
    }
}
