package io.ternmq.jdbc.admin;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.MessageQuery;
import io.ternmq.admin.Page;
import io.ternmq.admin.common.Jobs;
import io.ternmq.admin.common.Redrives;
import io.ternmq.jdbc.topic.JdbcNames;
import io.ternmq.protocol.attribute.TopicRetention;
import io.ternmq.protocol.message.ResentProperties;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The dead letters of a queue in a database. Retrying a dead letter sends a copy that is marked for one group. All
 * other groups skip that copy.
 */
final class DatabaseDeadLetterAdmin extends Redrives {
    private static final String MARKS =
            " FROM tern_once WHERE grp = " + Resender.RESOLVED_GROUP + " AND part = ? AND pos >= ?";

    private final AdminContext context;
    private final Resender resender;

    DatabaseDeadLetterAdmin(AdminContext context, Resender resender, Jobs jobs) {
        super(jobs, context::nowMs);
        this.context = context;
        this.resender = resender;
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
                        ResentProperties.originTopic(message.properties()::get),
                        resolved.contains(message.offsetId())))
                .toList();
    }

    /**
     * Returns the offset ids of the dead letters that were already redriven or retried. Searches only the offset range
     * of the given entries.
     */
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
        LogEntry entry = context.search().get(topic(group), id);
        return letters(List.of(entry), false, Integer.MAX_VALUE).stream()
                .findFirst()
                .orElseThrow(() -> Rejections.unknownMessage(entry.range().topic(), entry.offsetId()));
    }

    @Override
    protected void requireResendable(String group) {
        topic(group);
    }

    @Override
    protected Summary summary(String group) {
        return summary(range(group));
    }

    @Override
    protected ResendResult resend(Resend resend, long offset) {
        return context.rows()
                .entry(range(resend.group()), offset)
                .map(entry -> resender.resolve(entry, resend) ? ResendResult.SENT : ResendResult.MARKED)
                .orElse(ResendResult.MISSING);
    }

    @Override
    protected LongSupplier unmarkedOffsets(String group) {
        LogRange range = range(group);
        Deque<LogEntry> left = new ArrayDeque<>();
        long[] next = {0};
        return () -> {
            while (left.isEmpty() && next[0] < range.end()) {
                LogScan scan = scanFrom(range, next[0], 0);
                List<LogEntry> entries = scan.take(OFFSETS_MAX);
                Set<String> resolved = resolved(entries);
                entries.stream()
                        .filter(each -> !resolved.contains(each.offsetId()))
                        .forEach(left::add);
                next[0] = scan.nextOffset();
            }
            return left.isEmpty() ? -1 : left.remove().offset();
        };
    }

    @Override
    public Summary purge(String group) {
        TopicState topic = topic(group);
        Summary before = summary(topic.parts().get(0));
        if (TopicRetention.of(topic.attributes()).isDeclared()) {
            // keep the topic, so that its retention setting also applies to future dead letters
            context.purge(context.load(topic.name()));
            return before;
        }
        context.await(context.parts().topics().delete(topic.name()));
        return before;
    }
}
