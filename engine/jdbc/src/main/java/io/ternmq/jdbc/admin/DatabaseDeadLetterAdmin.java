package io.ternmq.jdbc.admin;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.MessageQuery;
import io.ternmq.admin.Owed;
import io.ternmq.admin.Page;
import io.ternmq.admin.common.DeadLetterRules;
import io.ternmq.admin.common.Jobs;
import io.ternmq.admin.common.ScanCursor;
import io.ternmq.admin.common.SearchRules;
import io.ternmq.jdbc.topic.JdbcNames;
import io.ternmq.jdbc.topic.ResolvedMarks;
import io.ternmq.protocol.attribute.TopicRetention;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.ResentProperties;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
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
        return new Summary(group(range.topic()), range.count(), unresolved(context, range));
    }

    private static long unresolved(AdminContext context, LogRange range) {
        long resolved = context.sql()
                .numbers("SELECT count(*)" + MARKS + " AND pos < ?", range.id(), range.begin(), range.end())
                .get(0);
        return range.count() - resolved;
    }

    /** The age is that of the oldest retained dead letter, which may be resolved. */
    static Owed owed(AdminContext context, TopicState topic) {
        LogRange range = range(topic);
        long count = unresolved(context, range);
        long topicBytes = context.rows().bytes(List.of(topic)).getOrDefault(topic.name(), 0L);
        long bytes = (long) ((double) topicBytes * count / Math.max(1, range.count()));
        var oldest = new LogRows.Location(range, range.begin());
        long nowMs = context.nowMs();
        long ageMs = nowMs - context.rows().storedMs(List.of(oldest)).getOrDefault(oldest, nowMs);
        return new Owed(group(topic.name()), topic.name(), 0, 0, 0, count, bytes, Math.max(0, ageMs), 0);
    }

    @Override
    protected ScanCursor.Window offsets(TopicState topic) {
        return new ScanCursor.Window(
                range(topic).begin(),
                Math.max(range(topic).begin(), range(topic).end()));
    }

    @Override
    protected @Nullable String failure(DeadLetter letter) {
        return letter.message().properties().get(PropertyNames.FAILURE);
    }

    @Override
    protected Page<DeadLetter> scan(
            List<TopicState> topics,
            MessageQuery query,
            BiPredicate<@Nullable String, @Nullable String> isWanted,
            Page.Request page) {
        List<LogRange> ranges =
                topics.stream().map(DatabaseDeadLetterAdmin::range).toList();
        Page<LogEntry> found = LogScan.of(
                        context.rows(),
                        ranges,
                        query,
                        entry -> isWanted.test(
                                entry.property(PropertyNames.FAILURE), ResentProperties.originTopic(entry::property)),
                        page.after(),
                        page.limit())
                .page(page.limit());
        return found.withItems(letters(found.items(), query.bodyBytesMax()));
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
    protected boolean hasGroup(String group) {
        return context.catalog().findGroup(group).isPresent();
    }

    @Override
    protected void requireWritable(String topic) {
        JdbcNames.requireNotInternal(topic);
        if (context.catalog().find(topic).isEmpty()) {
            throw unknownTopic(topic);
        }
        context.load(topic).requireWritableForAdmin();
    }

    @Override
    protected void resend(Resend resend, List<Long> offsets, Consumer<ResendResult> results) {
        List<LogEntry> letters = context.rows().leadingEntries(range(topic(resend.group())), offsets).stream()
                .takeWhile(letter -> !resend.isReplaced(letter.offset(), letter::offsetId))
                .toList();
        if (letters.isEmpty()) {
            results.accept(ResendResult.MISSING);
        } else {
            resender.resolve(letters, resend, results);
        }
    }

    @Override
    protected @Nullable AdminException rejection(RuntimeException failure) {
        return Rejections.of(failure);
    }

    @Override
    protected boolean hasRetention(TopicState topic) {
        return TopicRetention.of(topic.attributes()).isDeclared();
    }

    @Override
    protected long deleteBefore(TopicState topic, long end) {
        return context.purge(context.load(topic.name()), partition -> end);
    }

    @Override
    protected void delete(TopicState topic) {
        context.await(context.parts().topics().delete(topic.name()));
    }
}
