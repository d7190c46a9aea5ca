package io.ternmq.admin.common;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.DeadLetterAdmin;
import io.ternmq.admin.JobAdmin;
import io.ternmq.admin.MessageAdmin.Edit;
import io.ternmq.admin.MessageQuery;
import io.ternmq.admin.Page;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The rules for listing, counting and purging dead letters, and for resolving them singly, in steps and as jobs.
 * Subclasses access the storage.
 *
 * <p>A dead letter that is named by its id is always sent. A selection skips dead letters that are resolved. Concurrent
 * runs therefore send each dead letter only once.
 *
 * @param <T> the engine's form of a dead-letter topic
 */
public abstract class DeadLetterRules<T> implements DeadLetterAdmin {
    /** The maximum number of groups in one search. */
    private static final int SEARCHED_MAX = 512;

    /** A call scans no longer than this, well within the time that a command waits for its response. */
    private static final long SCAN_MS_MAX = 500;

    /** A step takes no further dead letter once their bodies have this size. */
    private static final long STEP_BYTES_MAX = 8 << 20;

    /** The fewest dead letters that a step reads at once, however few it may resolve. */
    private static final int PAGE_MIN = 100;

    private static final String GONE = "it no longer exists";

    private final Jobs jobs;
    private final LongSupplier clockMs;

    /**
     * How to send the dead letters of a group.
     *
     * @param skipsMarked whether to skip dead letters that are resolved
     * @param named those that the caller has read, by offset
     */
    public record Resend(
            String group,
            Resolution resolution,
            @Nullable Set<String> permitted,
            boolean skipsMarked,
            Map<Long, Letter> named) {
        private static Resend of(String group, Resolution resolution, boolean skipsMarked, List<Letter> letters) {
            List<String> permitted = resolution.permitted();
            return new Resend(
                    group,
                    resolution,
                    permitted == null ? null : Set.copyOf(permitted),
                    skipsMarked,
                    letters.stream().collect(Collectors.toMap(Letter::offset, letter -> letter)));
        }

        /** Returns whether only that group receives them. */
        public boolean isRetry() {
            return resolution.action() == Action.RETRY;
        }

        public Edit edit(long offset) {
            Letter letter = named.get(offset);
            return letter == null ? Edit.NONE : letter.edit();
        }

        /** Returns whether another dead letter has taken the offset of the one that the caller has read. */
        public boolean isReplaced(long offset, Supplier<String> offsetId) {
            Letter letter = named.get(offset);
            return letter != null && !letter.offsetId().equals(offsetId.get());
        }

        /** @throws AdminException if the caller's grants do not cover the dead letters of that topic */
        public void requirePermitted(@Nullable String originTopic) {
            if (permitted != null && (originTopic == null || !permitted.contains(originTopic))) {
                boolean isSentThere = resolution.action() == Action.REDRIVE && resolution.topic() == null;
                throw new AdminException(
                        AdminException.Kind.FORBIDDEN,
                        "not-permitted",
                        "its original topic is not one that you may "
                                + (isSentThere ? "receive from and send to" : "receive from"));
            }
        }

        /**
         * Returns a dead letter's destination: the topic that the resolution names, or else the original topic.
         *
         * @param isOriginDeleted whether the original topic was deleted, even if its name is in use again
         * @throws AdminException if that topic is unknown or does not exist
         */
        public String topic(@Nullable String originTopic, Predicate<String> exists, boolean isOriginDeleted) {
            String topic = resolution.topic() == null ? originTopic : resolution.topic();
            if (topic == null) {
                throw AdminException.invalid("its original topic is unknown");
            }
            requirePermitted(originTopic);
            if (!exists.test(topic)) {
                throw unknownTopic(topic);
            }
            if (isOriginDeleted && resolution.topic() == null) {
                throw new AdminException(
                        AdminException.Kind.NOT_FOUND,
                        "unknown-topic",
                        "its topic '" + topic + "' was deleted; to send it to the new topic of that name, redrive it"
                                + " and name the topic");
            }
            return topic;
        }
    }

    /** The result of {@link #resend} for one dead letter. */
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

    /** Throws unless the caller may resolve dead letters. */
    protected abstract void requireResender();

    protected abstract boolean hasGroup(String group);

    /** Throws unless dead letters can be sent to the topic. */
    protected abstract void requireWritable(String topic);

    protected abstract Summary summary(T topic);

    /** Returns the offsets of the retained dead letters. */
    protected abstract ScanCursor.Window offsets(T topic);

    /**
     * Reads the topics together, and returns a page with a {@link ScanCursor}.
     *
     * @param query its topic is ignored
     * @param isWanted gets a dead letter's reported failure and its original topic
     */
    protected abstract Page<DeadLetter> scan(
            List<T> topics,
            MessageQuery query,
            BiPredicate<@Nullable String, @Nullable String> isWanted,
            Page.Request page);

    /** Returns what the consumer has reported about the dead letter's last attempt. */
    protected abstract @Nullable String failure(DeadLetter letter);

    /** Returns an offset below which every dead letter is resolved. */
    protected abstract long markedBelow(T topic);

    /** Returns whether the topic has its own retention settings. */
    protected abstract boolean hasRetention(T topic);

    /** Deletes the dead letters before an offset, and returns their number. */
    protected abstract long deleteBefore(T topic, long end);

    /** Deletes the topic with its marks. */
    protected abstract void delete(T topic);

    /**
     * Sends copies of dead letters in this order, or discards them, and commits as many together as it can. Each copy
     * and its mark are stored in one atomic step. The call may stop early, but always attempts the first offset.
     *
     * @param results gets the result of each offset in turn; an exception concerns the next offset, and ends the call
     */
    protected abstract void resend(Resend resend, List<Long> offsets, Consumer<ResendResult> results);

    /** Converts an exception of {@link #resend} that is no bug; returns null for others. */
    protected abstract @Nullable AdminException rejection(RuntimeException failure);

    protected static AdminException unknownTopic(String topic) {
        return new AdminException(
                AdminException.Kind.NOT_FOUND, "unknown-topic", "topic '" + topic + "' does not exist");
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
        return select(group, Selection.of(filter), newestFirst, page, bodyBytesMax);
    }

    @Override
    public final Page<DeadLetter> search(@Nullable String group, MessageQuery.Filter filter, Page.Request page) {
        return select(group, Selection.of(filter), true, page, Integer.MAX_VALUE);
    }

    @Override
    public final Page<DeadLetter> select(
            @Nullable String group, Selection selection, boolean newestFirst, Page.Request page, int bodyBytesMax) {
        List<T> topics = group == null ? nonEmptyTopics() : List.of(topic(group));
        if (topics.size() > SEARCHED_MAX) {
            throw AdminException.invalid("group: none (expected: one, since " + topics.size()
                    + " have dead letters and at most " + SEARCHED_MAX + " can be searched together)");
        }
        if (newestFirst && selection.fromOffset() > 0) {
            throw AdminException.invalid(
                    "offset: " + selection.fromOffset() + " (expected: none for the newest first)");
        }
        long first = selection.onlyLeft() && topics.size() == 1 ? markedBelow(topics.get(0)) : 0;
        MessageQuery query = query(selection, newestFirst, first, bodyBytesMax);
        return selection.onlyLeft() ? unresolved(topics, query, selection, page) : scan(topics, query, selection, page);
    }

    /** Fills a page with unresolved dead letters, although the storage's pages also have the resolved ones. */
    private Page<DeadLetter> unresolved(List<T> topics, MessageQuery query, Selection selection, Page.Request page) {
        long deadlineMs = clockMs.getAsLong() + SCAN_MS_MAX;
        List<DeadLetter> found = new ArrayList<>();
        var size = new PageSize();
        Page<DeadLetter> part;
        String cursor = page.after();
        do {
            part = scan(topics, query, selection, new Page.Request(cursor, page.limit()));
            int fitting = fitting(part.items(), page.limit() - found.size());
            if (fitting < part.items().size()) { // only the storage can make a cursor for that position
                part = scan(topics, query, selection, new Page.Request(cursor, fitting));
            }
            for (DeadLetter letter : onlyLeft(part.items())) {
                var _ = size.add(letter.message(), letter.message().body().length);
                found.add(letter);
            }
            cursor = part.next();
        } while (cursor != null && found.size() < page.limit() && size.isSmall() && clockMs.getAsLong() < deadlineMs);
        return part.withItems(found);
    }

    /** Returns the length of the longest beginning that has no more than this many unresolved dead letters. */
    private static int fitting(List<DeadLetter> letters, int leftMax) {
        int left = 0;
        for (int i = 0; i < letters.size(); i++) {
            if (!letters.get(i).isRedriven() && ++left > leftMax) {
                return i;
            }
        }
        return letters.size();
    }

    private static List<DeadLetter> onlyLeft(List<DeadLetter> letters) {
        return letters.stream().filter(letter -> !letter.isRedriven()).toList();
    }

    private static MessageQuery query(Selection selection, boolean newestFirst, long first, int bodyBytesMax) {
        return new MessageQuery(
                "",
                0,
                newestFirst,
                selection.from(),
                selection.to(),
                newestFirst ? null : Math.max(first, selection.fromOffset()),
                selection.filter(),
                bodyBytesMax);
    }

    private Page<DeadLetter> scan(List<T> topics, MessageQuery query, Selection selection, Page.Request page) {
        Predicate<String> error = DeadLetterErrors.matcher(selection);
        Set<String> origins = selection.topics() == null ? null : Set.copyOf(selection.topics());
        return scan(
                topics,
                query,
                (failure, origin) -> (origins == null || (origin != null && origins.contains(origin)))
                        && (error == null || error.test(DeadLetterErrors.error(failure))),
                page);
    }

    /** Reads from an offset on. The page's cursor is the offset to continue at. */
    private Page<DeadLetter> read(T topic, Selection selection, long offset, int countMax, int bodyBytesMax) {
        long first = Math.max(offset, selection.onlyLeft() ? markedBelow(topic) : 0);
        Page<DeadLetter> page = scan(
                List.of(topic), query(selection, false, first, bodyBytesMax), selection, Page.Request.first(countMax));
        String cursor = page.next();
        return new Page<>(
                selection.onlyLeft() ? onlyLeft(page.items()) : page.items(),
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
    public final Page<DeadLetter> read(String group, long offset, boolean onlyLeft, int countMax, int bodyBytesMax) {
        PageSize.checkCount(countMax);
        return read(topic(group), onlyLeft ? Selection.ALL.left() : Selection.ALL, offset, countMax, bodyBytesMax);
    }

    /**
     * Passes the span's unresolved, selected dead letters to the visitor until it declines one or the time is over.
     *
     * @return the offset to continue at
     */
    private long visit(T topic, Selection selection, Span span, int pageSize, Predicate<DeadLetter> visitor) {
        long deadlineMs = clockMs.getAsLong() + SCAN_MS_MAX;
        long next = span.next();
        do {
            Page<DeadLetter> page = read(topic, selection.left(), next, pageSize, 0);
            for (DeadLetter letter : page.items()) {
                long offset = letter.message().offset();
                if (offset >= span.end() || !visitor.test(letter)) {
                    return Math.min(offset, span.end());
                }
            }
            next = page.next() == null ? span.end() : Math.min(span.end(), Long.parseLong(page.next()));
        } while (next < span.end() && clockMs.getAsLong() < deadlineMs);
        return next;
    }

    @Override
    public final List<Span> spans(String group) {
        return List.of(span(topic(group)));
    }

    private Span span(T topic) {
        ScanCursor.Window offsets = offsets(topic);
        return new Span(0, offsets.end(), storedMs(topic, offsets.end() - 1), offsets.end() - offsets.begin());
    }

    /** Returns 0 if there is no dead letter at the offset. */
    private long storedMs(T topic, long offset) {
        return offset < 0
                ? 0
                : read(topic, Selection.ALL, offset, 1, 0).items().stream()
                        .filter(letter -> letter.message().offset() == offset)
                        .mapToLong(letter -> letter.message().stored().toEpochMilli())
                        .sum();
    }

    /** Returns this shard's span. Throws if it was made for other dead letters at the same offsets. */
    private Span checked(T topic, List<Span> spans) {
        if (spans.size() != 1) {
            throw AdminException.invalid("plan: for " + spans.size() + " shards (expected: 1)");
        }
        Span span = spans.get(0);
        ScanCursor.Window offsets = offsets(topic);
        if (span.end() > offsets.begin()
                && (span.end() > offsets.end() || storedMs(topic, span.end() - 1) != span.lastMs())) {
            throw AdminException.invalid("plan: " + DeadLetterTriage.bounds(spans)
                    + " (expected: one for these dead letters; it is of another group, or older than a purge)");
        }
        return span;
    }

    private void requireTarget(String group, Resolution resolution) {
        if (resolution.action() == Action.RETRY && !hasGroup(group)) {
            throw new AdminException(
                    AdminException.Kind.NOT_FOUND, "unknown-group", "group: " + group + " (expected: one that exists)");
        } else if (resolution.topic() != null) {
            requireWritable(resolution.topic());
        }
    }

    @Override
    public final Counts count(String group, @Nullable Resolution intended, Selection selection, List<Span> spans) {
        T topic = topic(group);
        if (intended != null) {
            requireTarget(group, intended);
        }
        Span span = spans.isEmpty() ? span(topic).restarted() : checked(topic, spans);
        var errors = new DeadLetterErrors();
        long next = visit(topic, selection, span, Page.LIMIT_MAX, letter -> {
            errors.add(new Cause(DeadLetterErrors.error(failure(letter)), letter.originTopic(), 1));
            return true;
        });
        List<Cause> causes = errors.causes();
        long count = span.count() + causes.stream().mapToLong(Cause::count).sum();
        return new Counts(List.of(new Span(next, span.end(), span.lastMs(), count)), causes);
    }

    @Override
    public final Summary purge(String group) {
        T topic = topic(group);
        Summary before = summary(topic);
        if (hasRetention(topic)) { // keeps the topic, so that later dead letters get its retention
            var _ = deleteBefore(topic, offsets(topic).end());
        } else {
            delete(topic);
        }
        return before;
    }

    @Override
    public final long purgeWithin(String group, List<Span> spans) {
        T topic = topic(group);
        long end = checked(topic, spans).end();
        long count = deleteBefore(topic, end);
        // Deleting the topic of a group that exists could take a dead letter that arrives meanwhile.
        if (!hasGroup(group) && !hasRetention(topic) && offsets(topic(group)).end() == end) {
            delete(topic);
        }
        return count;
    }

    @Override
    public final DeadLetter retry(String group, String id, Edit edit) {
        return resolveNamed(group, Resolution.of(Action.RETRY, edit.topic()), id, edit);
    }

    @Override
    public final DeadLetter redrive(String group, String id, Edit edit) {
        return resolveNamed(group, Resolution.of(Action.REDRIVE, edit.topic()), id, edit);
    }

    private DeadLetter resolveNamed(String group, Resolution resolution, String id, Edit edit) {
        DeadLetter before = get(group, id);
        Letter letter = Letter.of(before, edit);
        resend(Resend.of(group, resolution, false, List.of(letter)), List.of(letter.offset()), result -> {
            if (result == ResendResult.MISSING) {
                throw new AdminException(AdminException.Kind.NOT_FOUND, "unknown-message", GONE);
            }
        });
        return before;
    }

    /**
     * Attempts the offsets in this order, until an exception that concerns them all.
     *
     * @param outcomes gets each offset with its problem, which is null after a success
     */
    private void resendAll(Resend resend, List<Long> offsets, BiConsumer<Long, @Nullable String> outcomes) {
        int[] next = {0};
        Consumer<ResendResult> results = result -> outcomes.accept(
                offsets.get(next[0]++),
                switch (result) {
                    case SENT -> null;
                    case MARKED -> Failure.RESOLVED;
                    case MISSING -> GONE;
                });
        // After a failure they are sent singly, which shows whose fault it is, and then in growing batches.
        for (int count = offsets.size(); next[0] < offsets.size(); ) {
            List<Long> batch = offsets.subList(next[0], Math.min(offsets.size(), next[0] + count));
            try {
                resend(resend, batch, results);
                count = Math.min(offsets.size(), 2 * count);
            } catch (RuntimeException failure) {
                String problem = problem(failure);
                if (batch.size() == 1) {
                    outcomes.accept(offsets.get(next[0]++), problem);
                }
                count = 1;
            }
        }
    }

    /** Returns why one dead letter cannot be sent, or throws if no other can be either. */
    private String problem(RuntimeException failure) {
        AdminException rejection = failure instanceof AdminException known ? known : rejection(failure);
        if (rejection == null) {
            throw failure;
        }
        if (rejection.isTransient()
                || (rejection.kind() == AdminException.Kind.READ_ONLY
                        && !rejection.code().equals(AdminException.OVER_QUOTA))) {
            throw rejection;
        }
        return rejection.detail();
    }

    /** Collects the outcomes of one call. */
    private final class Outcomes {
        private final Resend resend;
        private final TreeMap<Long, Letter> unattempted;
        private final Map<String, Long> resolved = new HashMap<>();
        private final List<Failure> failures = new ArrayList<>();
        private final Consumer<Long> onResolved;

        Outcomes(Resend resend, Consumer<Long> onResolved) {
            this.resend = resend;
            this.unattempted = new TreeMap<>(resend.named());
            this.onResolved = onResolved;
        }

        /** Keeps the order within each topic, and sends a topic's dead letters together because they share commits. */
        void resendByTopic(List<Letter> letters, boolean reportsResolved) {
            Map<String, List<Long>> byTopic = letters.stream()
                    .collect(Collectors.groupingBy(
                            this::topic, TreeMap::new, Collectors.mapping(Letter::offset, Collectors.toList())));
            byTopic.forEach((topic, offsets) -> resendAll(resend, offsets, (offset, problem) -> {
                Letter letter = Objects.requireNonNull(unattempted.remove(offset));
                if (problem == null) {
                    resolved.merge(topic, 1L, Long::sum);
                    onResolved.accept(offset);
                } else if (reportsResolved || !problem.equals(Failure.RESOLVED)) {
                    failures.add(new Failure(offset, letter.id(), problem));
                }
            }));
        }

        private String topic(Letter letter) {
            String topic = resend.resolution().topic();
            return topic == null ? Objects.requireNonNullElse(letter.originTopic(), "") : topic;
        }

        /** Leaves out the failures from the offset on, because the next step meets those dead letters again. */
        Step step(List<Span> spans, long next) {
            return new Step(
                    spans,
                    resolved,
                    failures.stream()
                            .filter(failure -> failure.offset() < next)
                            .sorted(Comparator.comparingLong(Failure::offset))
                            .toList());
        }
    }

    @Override
    public final Step resolve(
            String group, Resolution resolution, Selection selection, List<Span> spans, int countMax) {
        if (countMax < 1 || countMax > STEP_MAX) {
            throw AdminException.invalid("count: " + countMax + " (expected: 1.." + STEP_MAX + ")");
        }
        requireResender();
        return step(group, resolution, selection, spans, countMax, offset -> {});
    }

    private Step step(
            String group,
            Resolution resolution,
            Selection selection,
            List<Span> spans,
            int countMax,
            Consumer<Long> onResolved) {
        T topic = topic(group);
        requireTarget(group, resolution);
        Span span = checked(topic, spans);
        List<Letter> letters = new ArrayList<>();
        long[] bytes = {0};
        long next = visit(topic, selection, span, Math.max(PAGE_MIN, countMax), letter -> {
            boolean fits = letters.size() < countMax && bytes[0] < STEP_BYTES_MAX;
            bytes[0] += letter.message().bodyBytes();
            return fits && letters.add(Letter.of(letter, Edit.NONE));
        });
        var outcomes = new Outcomes(Resend.of(group, resolution, true, letters), onResolved);
        try {
            outcomes.resendByTopic(letters, false);
        } catch (AdminException interruption) {
            if (outcomes.resolved.isEmpty()) {
                throw interruption;
            }
            next = outcomes.unattempted.firstKey(); // the caller learns what was done, and the next step may fail
        }
        return outcomes.step(List.of(new Span(next, span.end(), span.lastMs(), 0)), next);
    }

    @Override
    public final Step resolveEach(String group, Resolution resolution, Letters letters) {
        requireResender();
        topic(group);
        requireTarget(group, resolution);
        var outcomes =
                new Outcomes(Resend.of(group, resolution, letters.skipsResolved(), letters.items()), offset -> {});
        try {
            outcomes.resendByTopic(letters.items(), true);
        } catch (AdminException interruption) {
            if (outcomes.resolved.isEmpty()) {
                throw interruption;
            }
            // A caller that repeated the whole request would send some twice.
            outcomes.unattempted.forEach(
                    (offset, letter) -> outcomes.failures.add(new Failure(offset, letter.id(), interruption.detail())));
        }
        return outcomes.step(List.of(), Long.MAX_VALUE);
    }

    @Override
    public final List<JobAdmin.StepOutcome> retryAt(String group, Batch batch) {
        return resendBatch(group, Resolution.of(Action.RETRY, null), batch);
    }

    @Override
    public final List<JobAdmin.StepOutcome> redriveAt(String group, Batch batch) {
        return resendBatch(group, Resolution.of(Action.REDRIVE, null), batch);
    }

    @Override
    public final List<JobAdmin.StepOutcome> resendAt(String group, Scope scope, Batch batch) {
        return resendBatch(group, resolution(scope), batch);
    }

    private static Resolution resolution(Scope scope) {
        return new Resolution(scope.isRetry() ? Action.RETRY : Action.REDRIVE, null, scope.topics());
    }

    private List<JobAdmin.StepOutcome> resendBatch(String group, Resolution resolution, Batch batch) {
        requireResender();
        topic(group);
        requireTarget(group, resolution);
        List<JobAdmin.StepOutcome> outcomes = new ArrayList<>();
        try {
            resendAll(
                    Resend.of(group, resolution, true, List.of()),
                    batch.offsets(),
                    (offset, problem) -> outcomes.add(new JobAdmin.StepOutcome(offset.toString(), problem, null)));
        } catch (AdminException interruption) {
            if (outcomes.isEmpty()) { // otherwise the caller's next batch starts at this offset
                throw interruption;
            }
        }
        return outcomes;
    }

    @Override
    public final JobAdmin.Job startRetry(String group, Redrive options) {
        return startForAll(group, Resolution.of(Action.RETRY, null), options);
    }

    @Override
    public final JobAdmin.Job startRedrive(String group, Redrive options) {
        return startForAll(group, Resolution.of(Action.REDRIVE, null), options);
    }

    @Override
    public final JobAdmin.Job startResend(String group, Scope scope, Redrive options) {
        return startForAll(group, resolution(scope), options);
    }

    private JobAdmin.Job startForAll(String group, Resolution resolution, Redrive options) {
        requireResender();
        T topic = topic(group);
        Span all = span(topic);
        var counted = new Span(0, all.end(), all.lastMs(), summary(topic).left());
        return startResolve(group, resolution, Selection.ALL, List.of(counted), options);
    }

    @Override
    public final JobAdmin.Job startResolve(
            String group, Resolution resolution, Selection selection, List<Span> spans, Redrive options) {
        requireResender();
        T topic = topic(group);
        requireTarget(group, resolution);
        List<String> ids = options.ids();
        return jobs.start(
                resolution.action().verb() + " dead letters of " + group,
                group,
                ids == null ? checked(topic, spans).count() : ids.size(),
                options.perSecond(),
                options.jobId(),
                ids == null ? steps(group, resolution, selection, spans.get(0)) : steps(group, resolution, ids));
    }

    private Jobs.Work steps(String group, Resolution resolution, Selection selection, Span span) {
        Span[] left = {span.restarted()};
        return (countMax, outcomes) -> {
            Step step = step(
                    group,
                    resolution,
                    selection,
                    List.of(left),
                    (int) Math.min(countMax, STEP_MAX),
                    offset -> outcomes.accept(offset.toString(), null));
            step.failures().forEach(failure -> outcomes.accept(Long.toString(failure.offset()), failure.problem()));
            left[0] = step.spans().get(0);
            return !left[0].isFinished();
        };
    }

    private Jobs.Work steps(String group, Resolution resolution, List<String> ids) {
        int[] next = {0};
        return (countMax, outcomes) -> {
            String id = ids.get(next[0]);
            String problem = null;
            try {
                boolean wasResolved =
                        resolveNamed(group, resolution, id, Edit.NONE).isRedriven();
                problem = wasResolved && resolution.action() == Action.DISCARD ? Failure.RESOLVED : null;
            } catch (RuntimeException failure) {
                problem = problem(failure);
            }
            outcomes.accept(id, problem);
            return ++next[0] < ids.size();
        };
    }
}
