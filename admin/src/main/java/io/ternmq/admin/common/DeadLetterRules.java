package io.ternmq.admin.common;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.DeadLetterAdmin;
import io.ternmq.admin.JobAdmin;
import io.ternmq.admin.MessageAdmin.Edit;
import io.ternmq.admin.MessageQuery;
import io.ternmq.admin.MessageView;
import io.ternmq.admin.Page;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The rules for listing and purging dead letters, and for retrying and redriving them singly, in batches and as jobs.
 * Subclasses access the storage.
 *
 * <p>A dead letter that is named by its id is always sent. A batch, or a job that covers all dead letters, skips dead
 * letters that are marked as redriven. Concurrent runs therefore send each dead letter only once.
 *
 * @param <T> the engine's form of a dead-letter topic
 */
public abstract class DeadLetterRules<T> implements DeadLetterAdmin {
    /** The maximum number of groups in one search. */
    private static final int SEARCHED_MAX = 512;

    /** A batch stops after this long, well within the time that a command waits for its response. */
    private static final long BATCH_MS_MAX = 1_000;

    private final Jobs jobs;
    private final LongSupplier clockMs;

    /**
     * How to send the dead letters of a group.
     *
     * @param isRetry whether only that group receives them
     * @param skipsMarked whether to skip dead letters that are marked as redriven
     * @param topics the only original topics whose dead letters may be sent; null for all
     */
    public record Resend(
            String group,
            boolean isRetry,
            Edit edit,
            boolean skipsMarked,
            @Nullable Set<String> topics) {
        private Resend(String group, boolean isRetry, Edit edit, boolean skipsMarked) {
            this(group, isRetry, edit, skipsMarked, null);
        }

        public Resend {
            if (isRetry && edit.topic() != null) {
                throw AdminException.invalid(
                        "topic: " + edit.topic() + " (expected: none in a retry; a redrive can change the topic)");
            }
        }

        /**
         * Returns a dead letter's destination: the topic that the edit names, or else the original topic.
         *
         * @param isOriginDeleted whether the original topic was deleted, even if its name is in use again
         * @throws AdminException if that topic is unknown or does not exist
         */
        public String topic(@Nullable String originTopic, Predicate<String> exists, boolean isOriginDeleted) {
            String topic = edit.topic() == null ? originTopic : edit.topic();
            if (topic == null) {
                throw AdminException.invalid("its original topic is unknown");
            }
            if (topics != null && !topics.contains(topic)) {
                throw new AdminException(
                        AdminException.Kind.FORBIDDEN,
                        "not-permitted",
                        "its original topic is not one that you may "
                                + (isRetry ? "receive from" : "receive from and send to"));
            }
            if (!exists.test(topic)) {
                throw new AdminException(
                        AdminException.Kind.NOT_FOUND, "unknown-topic", "topic '" + topic + "' does not exist");
            }
            if (isOriginDeleted && edit.topic() == null) {
                throw new AdminException(
                        AdminException.Kind.NOT_FOUND,
                        "unknown-topic",
                        "its topic '" + topic + "' was deleted; to send it to the new topic of that name, redrive it"
                                + " and name the topic");
            }
            return topic;
        }
    }

    /** The result of {@link #resend}. */
    public enum ResendResult {
        SENT,
        MARKED,
        MISSING
    }

    protected DeadLetterRules(Jobs jobs, LongSupplier clockMs) {
        this.jobs = jobs;
        this.clockMs = clockMs;
    }

    /** Returns the group's dead-letter topic; null if it has none. */
    protected abstract @Nullable T find(String group);

    /** Returns the dead-letter topics that hold messages. */
    protected abstract List<T> nonEmptyTopics();

    /** Throws unless the caller may send dead letters. */
    protected abstract void requireResender();

    protected abstract Summary summary(T topic);

    /**
     * Reads the topics together, and returns a page with a {@link ScanCursor}.
     *
     * @param query its topic is ignored
     */
    protected abstract Page<DeadLetter> scan(List<T> topics, MessageQuery query, Page.Request page);

    /** Returns an offset below which every dead letter is marked as redriven. */
    protected abstract long markedBelow(T topic);

    /** Returns whether the topic has its own retention settings. */
    protected abstract boolean hasRetention(T topic);

    protected abstract void deleteMessages(T topic);

    /** Deletes the topic with its marks. */
    protected abstract void delete(T topic);

    /**
     * Returns a supplier of the offsets that are not marked as redriven, in ascending order; it returns -1 at the end.
     * Dead letters that arrive after this call are left out, because they may be resent messages that failed again.
     */
    protected abstract LongSupplier unmarkedOffsets(T topic);

    /**
     * Sends copies of dead letters in this order, and commits as many together as it can. Each copy and its mark are
     * stored in one atomic step. The call may stop early, but always attempts the first offset.
     *
     * @param results gets the result of each offset in turn; an exception concerns the next offset, and ends the call
     * @throws AdminException if that dead letter cannot be sent; any other exception means that no dead letter can be
     *     sent
     */
    protected abstract void resend(Resend resend, List<Long> offsets, Consumer<ResendResult> results);

    /** Resends a dead letter that was just read. Override this if another one can have taken its offset since. */
    protected void resend(Resend resend, MessageView letter, Consumer<ResendResult> result) {
        resend(resend, List.of(letter.offset()), result);
    }

    /** @throws AdminException if the group has no dead-letter topic */
    protected final T topic(String group) {
        T topic = find(group);
        if (topic == null) {
            throw new AdminException(
                    AdminException.Kind.NOT_FOUND,
                    "unknown-group",
                    "group: " + group + " (expected: one that has dead letters)");
        }
        return topic;
    }

    @Override
    public final Page<DeadLetter> list(
            String group, boolean newestFirst, MessageQuery.Filter filter, Page.Request page, int bodyBytesMax) {
        var query = new MessageQuery("", 0, newestFirst, null, null, null, filter, bodyBytesMax);
        return scan(List.of(topic(group)), query, page);
    }

    @Override
    public final Page<DeadLetter> search(@Nullable String group, MessageQuery.Filter filter, Page.Request page) {
        List<T> topics = group == null ? nonEmptyTopics() : List.of(topic(group));
        if (topics.size() > SEARCHED_MAX) {
            throw AdminException.invalid("group: none (expected: one, since " + topics.size()
                    + " have dead letters and at most " + SEARCHED_MAX + " can be searched together)");
        }
        return scan(topics, new MessageQuery("", 0, true, null, null, null, filter, Integer.MAX_VALUE), page);
    }

    @Override
    public final Page<DeadLetter> read(String group, long offset, boolean onlyLeft, int countMax, int bodyBytesMax) {
        PageSize.checkCount(countMax);
        T topic = topic(group);
        long from = Math.max(offset, onlyLeft ? markedBelow(topic) : 0);
        var query = new MessageQuery("", 0, false, null, null, from, MessageQuery.Filter.ALL, bodyBytesMax);
        Page<DeadLetter> page = scan(List.of(topic), query, Page.Request.first(countMax));
        String cursor = page.next();
        return new Page<>(
                page.items().stream()
                        .filter(letter -> !onlyLeft || !letter.isRedriven())
                        .toList(),
                cursor == null
                        ? null
                        : ScanCursor.parse(cursor)
                                .offsets()
                                .values()
                                .iterator()
                                .next()
                                .toString());
    }

    @Override
    public final Summary purge(String group) {
        T topic = topic(group);
        Summary before = summary(topic);
        if (hasRetention(topic)) {
            deleteMessages(topic); // keeps the topic, so that later dead letters get its retention
        } else {
            delete(topic);
        }
        return before;
    }

    @Override
    public final DeadLetter retry(String group, String id, Edit edit) {
        return resendNamed(new Resend(group, true, edit, false), id);
    }

    @Override
    public final DeadLetter redrive(String group, String id, Edit edit) {
        return resendNamed(new Resend(group, false, edit, false), id);
    }

    private DeadLetter resendNamed(Resend resend, String id) {
        DeadLetter before = get(resend.group(), id);
        resend(resend, before.message(), result -> {
            String problem = problem(result);
            if (problem != null) {
                throw new AdminException(AdminException.Kind.NOT_FOUND, "unknown-message", problem);
            }
        });
        return before;
    }

    private static @Nullable String problem(ResendResult result) {
        return switch (result) {
            case SENT -> null;
            case MARKED -> "it was redriven before";
            case MISSING -> "it no longer exists";
        };
    }

    @Override
    public final List<JobAdmin.StepOutcome> retryAt(String group, Batch batch) {
        return resendBatch(new Resend(group, true, Edit.NONE, true), batch);
    }

    @Override
    public final List<JobAdmin.StepOutcome> redriveAt(String group, Batch batch) {
        return resendBatch(new Resend(group, false, Edit.NONE, true), batch);
    }

    @Override
    public final List<JobAdmin.StepOutcome> resendAt(String group, Scope scope, Batch batch) {
        return resendBatch(new Resend(group, scope.isRetry(), Edit.NONE, true, Set.copyOf(scope.topics())), batch);
    }

    private List<JobAdmin.StepOutcome> resendBatch(Resend resend, Batch batch) {
        requireResender();
        topic(resend.group());
        List<JobAdmin.StepOutcome> outcomes = new ArrayList<>();
        long deadlineMs = clockMs.getAsLong() + BATCH_MS_MAX;
        List<Long> offsets = batch.offsets();
        Consumer<@Nullable String> record = problem -> outcomes.add(
                new JobAdmin.StepOutcome(offsets.get(outcomes.size()).toString(), problem, null));
        do {
            try {
                List<Long> left = offsets.subList(outcomes.size(), offsets.size());
                resend(resend, left, result -> record.accept(problem(result)));
            } catch (AdminException rejection) {
                record.accept(rejection.detail());
            } catch (RuntimeException failure) {
                if (outcomes.isEmpty()) {
                    throw failure;
                }
                break; // return the outcomes so far; the caller's next batch starts at this offset
            }
        } while (outcomes.size() < offsets.size() && clockMs.getAsLong() < deadlineMs);
        return outcomes;
    }

    @Override
    public final JobAdmin.Job startRetry(String group, Redrive options) {
        return start(group, true, null, options);
    }

    @Override
    public final JobAdmin.Job startRedrive(String group, Redrive options) {
        return start(group, false, null, options);
    }

    @Override
    public final JobAdmin.Job startResend(String group, Scope scope, Redrive options) {
        return start(group, scope.isRetry(), Set.copyOf(scope.topics()), options);
    }

    private JobAdmin.Job start(String group, boolean isRetry, @Nullable Set<String> topics, Redrive options) {
        requireResender();
        T topic = topic(group);
        List<String> ids = options.ids();
        return jobs.start(
                (isRetry ? "retry dead letters of " : "redrive dead letters of ") + group,
                group,
                ids == null ? summary(topic).left() : ids.size(),
                options.perSecond(),
                options.jobId(),
                new Steps(new Resend(group, isRetry, Edit.NONE, ids == null, topics), topic, ids));
    }

    private final class Steps implements Jobs.Work {
        private final Resend resend;
        private final Iterator<String> ids;
        private final LongSupplier offsets;
        private final Deque<Long> next = new ArrayDeque<>();
        private String subject = "";

        /** @param ids null for all dead letters that are not marked as redriven */
        Steps(Resend resend, T topic, @Nullable List<String> ids) {
            this.resend = resend;
            this.ids = ids == null ? Collections.emptyIterator() : ids.iterator();
            this.offsets = ids == null ? unmarkedOffsets(topic) : () -> -1;
        }

        @Override
        public boolean perform(long countMax, Consumer<String> done) {
            if (ids.hasNext()) {
                subject = ids.next();
                resendNamed(resend, subject);
                done.accept(subject);
                return true;
            }
            for (long offset; next.size() < OFFSETS_MAX && (offset = offsets.getAsLong()) >= 0; ) {
                next.add(offset);
            }
            if (next.isEmpty()) {
                return false;
            }
            try {
                resend(resend, next.stream().limit(countMax).toList(), result -> {
                    String offset = next.remove().toString();
                    if (result == ResendResult.SENT) {
                        done.accept(offset);
                    }
                });
            } catch (RuntimeException failure) {
                subject = String.valueOf(next.poll());
                throw failure;
            }
            return true;
        }

        @Override
        public String rejectedSubject() {
            return subject;
        }

        /** Does nothing, because each step has already marked its dead letter as redriven. */
        @Override
        public void end() {}
    }
}
