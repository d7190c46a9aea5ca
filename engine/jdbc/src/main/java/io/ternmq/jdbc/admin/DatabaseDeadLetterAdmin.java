package io.ternmq.jdbc.admin;

import io.ternmq.admin.MessageQuery;
import io.ternmq.admin.MessageView;
import io.ternmq.admin.Page;
import io.ternmq.admin.common.DeadLetterRules;
import io.ternmq.admin.common.Jobs;
import io.ternmq.admin.common.SearchRules;
import io.ternmq.jdbc.topic.JdbcNames;
import io.ternmq.jdbc.topic.ResolvedMarks;
import io.ternmq.protocol.attribute.TopicRetention;
import io.ternmq.protocol.message.ResentProperties;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The dead letters of a queue in a database. Retrying a dead letter sends a copy that is marked for one group. All
 * other groups skip that copy.
 */
final class DatabaseDeadLetterAdmin extends DeadLetterRules<TopicState> {
    private static final String MARKS =
            " FROM tern_once WHERE grp = " + ResolvedMarks.GROUP + " AND part = ? AND pos >= ?";

    private final AdminContext context;
    private final Resender resender;

    DatabaseDeadLetterAdmin(AdminContext context, Resender resender, Jobs jobs) {
        super(jobs, context::nowMs);
        this.context = context;
        this.resender = resender;
    }

    @Override
    protected @Nullable TopicState find(String group) {
        return context.catalog().find(JdbcNames.DEAD_LETTER_PREFIX + group).orElse(null);
    }

    private static LogRange range(TopicState topic) {
        return topic.partitions().get(0);
    }

    static String group(String topic) {
        return topic.substring(JdbcNames.DEAD_LETTER_PREFIX.length());
    }

    @Override
    protected List<TopicState> nonEmptyTopics() {
        return context.catalog().deadLetterTopics().stream()
                .filter(topic -> range(topic).count() > 0)
                .toList();
    }

    @Override
    public List<Summary> summaries() {
        return nonEmptyTopics().stream().map(this::summary).toList();
    }

    @Override
    protected Summary summary(TopicState topic) {
        LogRange range = range(topic);
        long resolved = context.sql()
                .numbers("SELECT count(*)" + MARKS + " AND pos < ?", range.id(), range.begin(), range.end())
                .get(0);
        return new Summary(group(range.topic()), range.count(), range.count() - resolved);
    }

    @Override
    protected Page<DeadLetter> scan(List<TopicState> topics, MessageQuery query, Page.Request page) {
        List<LogRange> ranges =
                topics.stream().map(DatabaseDeadLetterAdmin::range).toList();
        Page<LogEntry> found = LogScan.of(context.rows(), ranges, query, page.after(), page.limit())
                .page(page.limit());
        return new Page<>(letters(found.items(), query.bodyBytesMax()), found.next());
    }

    @Override
    protected long markedBelow(TopicState topic) {
        return 0; // each mark is a row of its own
    }

    private List<DeadLetter> letters(List<LogEntry> entries, int bodyBytesMax) {
        Set<String> resolved = resolved(entries);
        return context.rows().views(entries, bodyBytesMax).stream()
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
        Set<LogRows.Location> marked = new HashSet<>();
        entries.stream()
                .collect(Collectors.groupingBy(LogEntry::range, Collectors.summarizingLong(LogEntry::offset)))
                .forEach((range, offsets) -> context.sql()
                        .numbers("SELECT pos" + MARKS + " AND pos <= ?", range.id(), offsets.getMin(), offsets.getMax())
                        .forEach(offset -> marked.add(new LogRows.Location(range, offset))));
        return entries.stream()
                .filter(entry -> marked.contains(entry.location()))
                .map(LogEntry::offsetId)
                .collect(Collectors.toSet());
    }

    @Override
    public DeadLetter get(String group, String id) {
        TopicState topic = topic(group);
        LogEntry entry = new SearchRules<>(new LogSearch(context.rows(), List.of(topic))).get(topic.name(), id);
        return letters(List.of(entry), Integer.MAX_VALUE).stream()
                .findFirst()
                .orElseThrow(() -> SearchRules.unknownMessage(entry.range().topic(), entry.offsetId()));
    }

    @Override
    protected void requireResender() {
        // Access to the database grants all rights.
    }

    @Override
    protected void resend(Resend resend, List<Long> offsets, Consumer<ResendResult> results) {
        List<LogEntry> letters = context.rows().leadingEntries(range(topic(resend.group())), offsets);
        if (letters.isEmpty()) {
            results.accept(ResendResult.MISSING);
        } else {
            resender.resolve(letters, resend, results);
        }
    }

    @Override
    protected void resend(Resend resend, MessageView letter, Consumer<ResendResult> result) {
        context.rows()
                .entry(range(topic(resend.group())), letter.offset())
                .filter(entry -> entry.offsetId().equals(letter.offsetId()))
                .ifPresentOrElse(
                        entry -> resender.resolve(List.of(entry), resend, result),
                        () -> result.accept(ResendResult.MISSING));
    }

    @Override
    protected LongSupplier unmarkedOffsets(TopicState topic) {
        List<LogRange> ranges = List.of(range(topic));
        var query = new MessageQuery("", 0, false, null, null, null, MessageQuery.Filter.ALL, 0);
        Deque<LogEntry> left = new ArrayDeque<>();
        Deque<String> cursor = new ArrayDeque<>(List.of(""));
        return () -> {
            while (left.isEmpty() && !cursor.isEmpty()) {
                Page<LogEntry> page = LogScan.of(context.rows(), ranges, query, cursor.element(), OFFSETS_MAX)
                        .page(OFFSETS_MAX);
                Set<String> resolved = resolved(page.items());
                page.items().stream()
                        .filter(each -> !resolved.contains(each.offsetId()))
                        .forEach(left::add);
                cursor.clear();
                if (page.next() != null) {
                    cursor.add(page.next());
                }
            }
            return left.isEmpty() ? -1 : left.remove().offset();
        };
    }

    @Override
    protected boolean hasRetention(TopicState topic) {
        return TopicRetention.of(topic.attributes()).isDeclared();
    }

    @Override
    protected void deleteMessages(TopicState topic) {
        context.purge(context.load(topic.name()));
    }

    @Override
    protected void delete(TopicState topic) {
        context.await(context.parts().topics().delete(topic.name()));
    }
}
