package io.ternmq.jdbc.admin;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.MessageView;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.admin.common.SearchRules;
import io.ternmq.jdbc.sql.NewMessage;
import io.ternmq.jdbc.topic.JdbcTopics;
import io.ternmq.protocol.message.BinaryFields;
import io.ternmq.protocol.message.PropertyNames;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds messages by id or key. Neither is indexed, so the database scans the partitions in turn, newest messages
 * first, up to a limit. Thread-safe.
 */
record LogSearch(LogRows rows, List<TopicState> topics) implements SearchRules.Storage<LogEntry> {
    private static final int SCANNED_MAX = 1_000_000;

    /** The maximum number of non-empty partitions that one search covers. */
    private static final int PARTITIONS_MAX = 2_048;

    private static final int WINDOW_MAX = 20_000;
    private static final int CANDIDATES_PER_STATEMENT = 128;

    /** The maximum number of rows that one search fetches. The exact comparison in Java may reject many of them. */
    private static final int CANDIDATES_MAX = 50_000;

    private static final Pattern OFFSET_ID =
            Pattern.compile("(.+)/" + JdbcTopics.BROKER + "/(\\d{1,4})/(\\d{1,18})(@\\d{1,18})?");

    /** The characters that some JSON writers escape. */
    private static final Pattern ESCAPED = Pattern.compile("[^\\p{L}\\p{N}_.:@#=-]|[^\\x00-\\uFFFF]");

    /**
     * The result of a search.
     *
     * @param entries newest first
     * @param isTruncated whether the search reached its limit
     */
    record Found(List<LogEntry> entries, boolean isTruncated) {}

    @Override
    public boolean isIndexed() {
        return false;
    }

    @Override
    public Stream<List<LogEntry>> find(
            SearchRules.Criterion criterion, int countMax, int bodyBytesMax, Predicate<LogEntry> isEnough) {
        Found found = scan(criterion, countMax, isEnough);
        if (found.isTruncated && found.entries.isEmpty()) {
            throw notAmongNewest(criterion.text());
        }
        return Stream.of(found.entries);
    }

    /** Searches all partitions in rounds until enough messages are found. Returns at most {@code countMax} messages. */
    Found scan(SearchRules.Criterion criterion, int countMax, Predicate<LogEntry> isEnough) {
        Map<String, String> conditions = conditions(criterion);
        Map<LogRange, Long> ends = new LinkedHashMap<>();
        topics.stream()
                .flatMap(topic -> topic.partitions().stream())
                .filter(range -> range.count() > 0)
                .forEach(range -> ends.put(range, range.end()));
        if (ends.size() > PARTITIONS_MAX) {
            throw AdminException.invalid("partitions with messages: " + ends.size() + " (expected: at most "
                    + PARTITIONS_MAX + " for one search; specify a topic)");
        }
        List<LogEntry> found = List.of();
        long scanned = 0;
        int candidates = 0;
        while (!ends.isEmpty() && found.size() < countMax && found.stream().noneMatch(isEnough)) {
            if (scanned >= SCANNED_MAX || candidates >= CANDIDATES_MAX || LogRows.isFull(found)) {
                return new Found(found, true);
            }
            long window = Math.max(1, Math.min(WINDOW_MAX, (SCANNED_MAX - scanned) / ends.size()));
            for (Map.Entry<LogRange, Long> end : ends.entrySet()) {
                LogRange range = end.getKey();
                long to = end.getValue();
                long from = Math.max(to - window, range.tableBegin(to - 1));
                List<LogEntry> some = rows.entries(
                        new LogRows.Window(
                                range,
                                from,
                                to,
                                String.join(" OR ", conditions.keySet()),
                                List.copyOf(conditions.values())),
                        true,
                        CANDIDATES_PER_STATEMENT,
                        null);
                end.setValue(
                        some.size() < CANDIDATES_PER_STATEMENT && !LogRows.isFull(some)
                                ? from
                                : some.get(some.size() - 1).offset());
                scanned += to - end.getValue();
                candidates += some.size();
                found = Stream.concat(
                                found.stream(),
                                some.stream()
                                        .filter(entry -> criterion.matches(
                                                entry.row().id(),
                                                entry.property(PropertyNames.KEYS),
                                                BinaryFields.storedKey(entry::property))))
                        .sorted(LogEntry.OLDEST_FIRST.reversed())
                        .limit(countMax)
                        .toList();
            }
            ends.entrySet().removeIf(end -> end.getValue() <= end.getKey().begin());
        }
        return new Found(found, false);
    }

    /** Returns the SQL conditions that select the candidates, each with its value. */
    private static Map<String, String> conditions(SearchRules.Criterion criterion) {
        Map<String, String> conditions = new LinkedHashMap<>();
        if (criterion.isId()) {
            conditions.put("id = ?", NewMessage.idColumn(criterion.text()));
        }
        if (criterion.isKey()) {
            String literal = ESCAPED.splitAsStream(criterion.text())
                    .max(Comparator.comparingInt(String::length))
                    .orElse("");
            conditions.put("position(? IN props) > 0", literal);
        }
        return conditions;
    }

    @Override
    public boolean isForOneGroup(LogEntry entry) {
        return TopicState.purpose(entry.range().topic()) == TopicAdmin.Purpose.NORMAL
                && entry.property(PropertyNames.RETRY_GROUP) != null;
    }

    @Override
    public MessageView header(LogEntry entry) {
        return entry.view(LogRows.NO_BODY);
    }

    @Override
    public List<MessageView> views(List<LogEntry> entries, int bodyBytesMax) {
        return rows.views(entries, bodyBytesMax);
    }

    @Override
    public Optional<LogEntry> atOffsetId(String id, int bodyBytesMax) {
        Matcher parts = OFFSET_ID.matcher(id);
        return !parts.matches()
                ? Optional.empty()
                : topics.stream()
                        .filter(topic -> topic.name().equals(parts.group(1)))
                        .flatMap(topic -> topic.partitions().stream())
                        .filter(range -> range.number() == Integer.parseInt(parts.group(2)))
                        .findFirst()
                        .flatMap(range -> rows.entry(range, Long.parseLong(parts.group(3))))
                        .filter(entry ->
                                parts.group(4) == null || entry.offsetId().equals(id));
    }

    private AdminException notAmongNewest(String text) {
        return Rejections.notFound(
                "message",
                "message: " + text + " (expected: one among the newest; a search in a database" + " examines at most "
                        + SCANNED_MAX + " messages, so browse by time for older ones)");
    }
}
