package io.ternmq.jdbc.admin;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.DeadLetterAdmin;
import io.ternmq.admin.JobAdmin;
import io.ternmq.admin.MessageAdmin;
import io.ternmq.admin.MessageQuery;
import io.ternmq.admin.Page;
import io.ternmq.admin.common.Jobs;
import io.ternmq.jdbc.topic.JdbcNames;
import io.ternmq.protocol.attribute.TopicRetention;
import io.ternmq.protocol.message.PropertyNames;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The dead letters of a queue in a database. A retry is a redrive whose copy is marked with the group. All other groups
 * skip that copy, as if their filter had rejected it.
 */
final class DatabaseDeadLetterAdmin implements DeadLetterAdmin {
    private static final String MARKS =
            " FROM tern_once WHERE grp = " + Resender.RESOLVED_GROUP + " AND part = ? AND pos >= ?";

    /** A batch stops after this long, well within the time that a command waits for its response. */
    private static final long BATCH_MS_MAX = 1_000;

    private final AdminContext context;
    private final Resender resender;
    private final Jobs jobs;

    DatabaseDeadLetterAdmin(AdminContext context, Resender resender, Jobs jobs) {
        this.context = context;
        this.resender = resender;
        this.jobs = jobs;
    }

    private TopicState topic(String group) {
        return context.catalog()
                .find(JdbcNames.DEAD_LETTER_PREFIX + group)
                .orElseThrow(() ->
                        Rejections.notFound("group", "group: " + group + " (expected: one that has dead letters)"));
    }

    private LogRange range(String group) {
        return topic(group).parts().get(0);
    }

    static String group(String topic) {
        return topic.substring(JdbcNames.DEAD_LETTER_PREFIX.length());
    }

    private List<LogRange> allRanges() {
        return context.catalog().deadLetterTopics().stream()
                .map(topic -> topic.parts().get(0))
                .filter(range -> range.count() > 0)
                .toList();
    }

    @Override
    public List<Summary> summaries() {
        return allRanges().stream().map(this::summary).toList();
    }

    private Summary summary(LogRange range) {
        long resolved = context.sql()
                .numbers("SELECT count(*)" + MARKS + " AND pos < ?", range.id(), range.begin(), range.end())
                .get(0);
        return new Summary(group(range.topic()), range.count(), range.count() - resolved);
    }

    @Override
    public Page<DeadLetter> list(
            String group, boolean newestFirst, MessageQuery.Filter filter, Page.Request page, int bodyBytesMax) {
        return page(
                List.of(range(group)),
                new MessageQuery("", 0, newestFirst, null, null, null, filter, bodyBytesMax),
                page);
    }

    @Override
    public Page<DeadLetter> search(@Nullable String group, MessageQuery.Filter filter, Page.Request page) {
        List<LogRange> ranges = group == null ? allRanges() : List.of(range(group));
        if (ranges.size() > LogScan.PARTITIONS_MAX) {
            throw AdminException.invalid("group: none (expected: one, since " + ranges.size()
                    + " have dead letters and at most " + LogScan.PARTITIONS_MAX + " can be searched together)");
        }
        return page(ranges, new MessageQuery("", 0, true, null, null, null, filter, Integer.MAX_VALUE), page);
    }

    private Page<DeadLetter> page(List<LogRange> ranges, MessageQuery query, Page.Request page) {
        LogScan scan = new LogScan(context.rows(), ranges, query, page.after());
        List<DeadLetter> letters = letters(scan.take(page.limit()), false, query.bodyBytesMax());
        return new Page<>(letters, scan.hasMore() ? scan.cursor() : null);
    }

    @Override
    public Page<DeadLetter> read(String group, long offset, boolean onlyLeft, int countMax, int bodyBytesMax) {
        Rejections.checkCount(countMax);
        LogScan scan = scanFrom(range(group), offset, bodyBytesMax);
        List<DeadLetter> letters = letters(scan.take(countMax), onlyLeft, bodyBytesMax);
        return new Page<>(letters, scan.hasMore() ? Long.toString(scan.nextOffset()) : null);
    }

    private LogScan scanFrom(LogRange range, long offset, int bodyBytesMax) {
        var query = new MessageQuery("", 0, false, null, null, offset, MessageQuery.Filter.ALL, bodyBytesMax);
        return new LogScan(context.rows(), List.of(range), query, "");
    }

    private List<DeadLetter> letters(List<LogEntry> entries, boolean onlyLeft, int bodyBytesMax) {
        Set<String> resolved = resolved(entries);
        List<LogEntry> shown = entries.stream()
                .filter(entry -> !onlyLeft || !resolved.contains(entry.offsetId()))
                .toList();
        return context.rows().views(shown, bodyBytesMax).stream()
                .map(message -> new DeadLetter(
                        group(message.topic()),
                        message,
                        message.properties().get(PropertyNames.RETRY_TOPIC),
                        resolved.contains(message.offsetId())))
                .toList();
    }

    /** Returns the offset ids of all redriven or retried dead letters in the range that the entries cover. */
    private Set<String> resolved(List<LogEntry> entries) {
        Set<String> ids = new HashSet<>();
        entries.stream()
                .collect(Collectors.groupingBy(LogEntry::range, Collectors.summarizingLong(LogEntry::offset)))
                .forEach((range, offsets) -> context.sql()
                        .numbers("SELECT pos" + MARKS + " AND pos <= ?", range.id(), offsets.getMin(), offsets.getMax())
                        .forEach(offset -> ids.add(range.offsetId(offset))));
        return ids;
    }

    @Override
    public DeadLetter get(String group, String id) {
        return letter(context.search().get(topic(group), id));
    }

    private DeadLetter letter(LogEntry entry) {
        return letters(List.of(entry), false, Integer.MAX_VALUE).stream()
                .findFirst()
                .orElseThrow(() -> Rejections.unknownMessage(entry.range().topic(), entry.offsetId()));
    }

    @Override
    public DeadLetter redrive(String group, String id, MessageAdmin.Edit edit) {
        return resolve(group, null, id, edit);
    }

    @Override
    public DeadLetter retry(String group, String id, MessageAdmin.Edit edit) {
        if (edit.topic() != null) {
            throw AdminException.invalid(
                    "topic: " + edit.topic() + " (expected: none, a retry goes to the original topic)");
        }
        return resolve(group, group, id, edit);
    }

    /** @param only the only group that receives the message; null for all */
    private DeadLetter resolve(String group, @Nullable String only, String id, MessageAdmin.Edit edit) {
        LogEntry entry = context.search().get(topic(group), id);
        DeadLetter before = letter(entry);
        boolean unused = resender.resolve(entry, only, edit, false);
        return before;
    }

    @Override
    public List<JobAdmin.StepOutcome> redriveAt(String group, Batch batch) {
        return resolveAt(range(group), null, batch);
    }

    @Override
    public List<JobAdmin.StepOutcome> retryAt(String group, Batch batch) {
        return resolveAt(range(group), group, batch);
    }

    private List<JobAdmin.StepOutcome> resolveAt(LogRange range, @Nullable String only, Batch batch) {
        List<JobAdmin.StepOutcome> outcomes = new ArrayList<>();
        long deadlineMs = context.nowMs() + BATCH_MS_MAX;
        for (long offset : batch.offsets()) {
            String problem;
            try {
                problem = context.rows()
                        .entry(range, offset)
                        .map(entry -> resender.resolve(entry, only, MessageAdmin.Edit.NONE, true)
                                ? ""
                                : "it was redriven before")
                        .orElse("it no longer exists");
            } catch (AdminException rejected) {
                problem = rejected.detail();
            }
            outcomes.add(new JobAdmin.StepOutcome(Long.toString(offset), problem.isEmpty() ? null : problem, null));
            if (context.nowMs() >= deadlineMs) {
                break;
            }
        }
        return outcomes;
    }

    @Override
    public JobAdmin.Job startRedrive(String group, Redrive redrive) {
        return start("redrive", group, null, redrive);
    }

    @Override
    public JobAdmin.Job startRetry(String group, Redrive options) {
        return start("retry", group, group, options);
    }

    private JobAdmin.Job start(String verb, String group, @Nullable String only, Redrive options) {
        LogRange range = range(group);
        List<String> ids = options.ids();
        return jobs.start(
                verb + " dead letters of " + group,
                ids == null ? summary(range).left() : ids.size(),
                options.perSecond(),
                options.jobId(),
                ids == null ? new AllLeft(range, only) : new Named(group, only, ids.iterator()));
    }

    /** Each step stores its own mark, so a job has nothing to save at its end. */
    private abstract static class Steps implements Jobs.Work {
        String subject = "";

        @Override
        public final String subject() {
            return subject;
        }

        @Override
        public final void end() {}
    }

    /**
     * Stops at the end offset from when the job started, because later dead letters may be redriven ones that failed
     * again.
     */
    private final class AllLeft extends Steps {
        private final LogRange range;
        private final @Nullable String only;
        private final Deque<LogEntry> left = new ArrayDeque<>();
        private long offset;

        AllLeft(LogRange range, @Nullable String only) {
            this.range = range;
            this.only = only;
        }

        @Override
        public boolean step() {
            while (!left.isEmpty() || offset < range.end()) {
                LogEntry entry = left.poll();
                if (entry == null) {
                    LogScan scan = scanFrom(range, offset, 0);
                    List<LogEntry> entries = scan.take(OFFSETS_MAX);
                    Set<String> resolved = resolved(entries);
                    entries.stream()
                            .filter(each -> !resolved.contains(each.offsetId()))
                            .forEach(left::add);
                    offset = scan.nextOffset();
                } else {
                    subject = Long.toString(entry.offset());
                    if (resender.resolve(entry, only, MessageAdmin.Edit.NONE, true)) {
                        return true;
                    }
                }
            }
            return false;
        }
    }

    private final class Named extends Steps {
        private final String group;
        private final @Nullable String only;
        private final Iterator<String> ids;

        Named(String group, @Nullable String only, Iterator<String> ids) {
            this.group = group;
            this.only = only;
            this.ids = ids;
        }

        @Override
        public boolean step() {
            if (!ids.hasNext()) {
                return false;
            }
            subject = ids.next();
            return resender.resolve(context.search().get(topic(group), subject), only, MessageAdmin.Edit.NONE, false);
        }
    }

    @Override
    public Summary purge(String group) {
        TopicState topic = topic(group);
        Summary before = summary(topic.parts().get(0));
        if (TopicRetention.of(topic.attributes()).isDeclared()) { // which must hold for the next dead letters too
            long unused = context.purge(context.load(topic.name()));
            return before;
        }
        boolean unused = context.await(context.parts().topics().delete(topic.name()));
        return before;
    }
}
