package io.ternmq.jdbc.admin;

import io.ternmq.Filter;
import io.ternmq.InvalidRequestException;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.MessageQuery;
import io.ternmq.admin.common.PageSize;
import io.ternmq.jdbc.message.MessageRow;
import io.ternmq.jdbc.message.RowFilters;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.runtime.message.EpochMillis;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reads one page of messages from several partitions, in the order of their store times. The page cursor has one
 * {@code id-offset} pair per partition, and the pairs are separated by dots. Not thread-safe.
 */
final class LogScan {
    static final int PARTITIONS_MAX = 512;

    /** The most messages that one page examines. */
    static final int COUNT_MAX = 20_000;

    private static final long SEARCHED_BYTES_MAX = 64 << 20;
    private static final long PROPERTIES_CHARS_MAX = 16 << 20;
    private static final int FIRST_FETCH_MAX = 16;
    private static final int FETCH_MAX = 256;
    private static final Pattern POSITION = Pattern.compile("(\\d{1,9})-(\\d{1,18})");

    private final LogRows rows;
    private final MessageQuery query;
    private final Predicate<LogEntry> wanted;
    private final List<Source> sources = new ArrayList<>();
    private int examined;
    private long searchedBytes;
    private long propertiesChars;

    /** The offsets of one partition that remain to be examined. */
    private final class Source {
        final LogRange range;
        final Deque<LogEntry> fetched = new ArrayDeque<>();
        long low;
        long high;
        int fetchCount;

        Source(LogRange range, long low, long high) {
            this.range = range;
            this.low = low;
            this.high = high;
        }

        void fetch() {
            long from =
                    query.newestFirst() ? Math.max(Math.max(low, high - fetchCount), range.tableBegin(high - 1)) : low;
            long to = query.newestFirst() ? high : Math.min(Math.min(high, low + fetchCount), range.tableEnd(low));
            fetched.addAll(rows.entries(
                    new LogRows.Window(range, from, to),
                    query.newestFirst(),
                    fetchCount,
                    query.filter().text()));
            examined += fetchCount;
            for (LogEntry entry : fetched) {
                searchedBytes += query.filter().text() == null ? 0 : entry.bodyBytes();
                entry.row().all().forEach((name, value) -> propertiesChars += name.length() + value.length());
            }
            fetchCount = Math.min(FETCH_MAX, 2 * fetchCount);
            if (fetched.isEmpty()) { // deleted by retention
                pass(query.newestFirst() ? from : to - 1);
            }
        }

        void pass(long offset) {
            if (query.newestFirst()) {
                high = offset;
            } else {
                low = offset + 1;
            }
        }
    }

    /** @param ranges the partitions to scan; the topic and partition in the query are ignored */
    LogScan(LogRows rows, List<LogRange> ranges, MessageQuery query, String cursor) {
        this.rows = rows;
        this.query = query;
        this.wanted = compile(query.filter());
        Map<Integer, Long> positions = positions(cursor);
        Map<Integer, Long> lows = offsetsAt(ranges, query.from());
        Map<Integer, Long> highs = offsetsAt(ranges, query.to());
        for (LogRange range : ranges) {
            Source source = new Source(
                    range, lows.getOrDefault(range.id(), range.begin()), highs.getOrDefault(range.id(), range.end()));
            Long position = positions.get(range.id());
            Long offset = query.offset();
            if (query.newestFirst()) {
                source.high = offset == null || offset >= source.high ? source.high : Math.max(0, offset + 1);
                source.high = position == null ? source.high : Math.min(source.high, position);
            } else {
                source.low = offset == null ? source.low : Math.max(source.low, offset);
                source.low = position == null ? source.low : Math.max(source.low, position);
            }
            sources.add(source);
        }
    }

    private Map<Integer, Long> offsetsAt(List<LogRange> ranges, @Nullable Instant time) {
        return time == null ? Map.of() : rows.offsetsAt(ranges, EpochMillis.ms(time));
    }

    private static Map<Integer, Long> positions(String cursor) {
        Map<Integer, Long> positions = new HashMap<>();
        for (String each : cursor.isEmpty() ? new String[0] : cursor.split("\\.", PARTITIONS_MAX)) {
            Matcher position = POSITION.matcher(each);
            if (!position.matches()) {
                throw AdminException.invalidCursor(cursor);
            }
            positions.put(Integer.valueOf(position.group(1)), Long.valueOf(position.group(2)));
        }
        return positions;
    }

    private static Predicate<LogEntry> compile(MessageQuery.Filter filter) {
        String tag = filter.tag();
        String key = filter.key();
        Predicate<MessageRow> sql;
        try {
            sql = filter.sql() == null ? row -> true : RowFilters.by(Filter.sql(filter.sql()));
        } catch (InvalidRequestException | IllegalArgumentException invalid) {
            throw AdminException.invalid(
                    "sql: " + String.valueOf(invalid.getMessage()).replaceFirst("^filter: ", ""));
        }
        return entry -> entry.hasText()
                && (tag == null || tag.equals(entry.property(PropertyNames.TAGS)))
                && (key == null || entry.hasKey(key))
                && sql.test(entry.row());
    }

    /** Returns the next matching messages; fewer than the limit if they are large or the scan reaches its limits. */
    List<LogEntry> take(int limit) {
        PriorityQueue<Source> next = new PriorityQueue<>(Comparator.comparing(
                source -> source.fetched.element(),
                query.newestFirst() ? LogEntry.OLDEST_FIRST.reversed() : LogEntry.OLDEST_FIRST));
        List<LogEntry> taken = new ArrayList<>();
        for (Source source : sources) {
            source.fetchCount = Math.min(FIRST_FETCH_MAX, limit / sources.size() + 1);
            if (!refill(source, next, true)) {
                return taken;
            }
        }
        PageSize size = new PageSize();
        while (!next.isEmpty()) {
            Source source = next.remove();
            LogEntry entry = source.fetched.remove();
            if (wanted.test(entry)) {
                if (!size.add(entry.view(LogRows.NO_BODY), Math.min(entry.bodyBytes(), query.bodyBytesMax()))) {
                    break;
                }
                taken.add(entry);
            }
            source.pass(entry.offset());
            if (taken.size() == limit || !refill(source, next, false)) {
                break;
            }
        }
        return taken;
    }

    /**
     * Adds a partition to the queue {@code next} if the partition has another message. Returns false if the scan
     * reaches one of its limits first.
     *
     * @param isFirst whether to ignore the limits on bytes, so that every page makes progress
     */
    private boolean refill(Source source, Queue<Source> next, boolean isFirst) {
        while (source.fetched.isEmpty() && source.low < source.high) {
            boolean isLarge = searchedBytes >= SEARCHED_BYTES_MAX || propertiesChars >= PROPERTIES_CHARS_MAX;
            if (examined >= COUNT_MAX || (isLarge && !isFirst)) {
                return false;
            }
            source.fetch();
        }
        return source.fetched.isEmpty() || next.add(source);
    }

    boolean hasMore() {
        return sources.stream().anyMatch(source -> source.low < source.high);
    }

    String cursor() {
        return sources.stream()
                .map(source -> source.range.id() + "-" + (query.newestFirst() ? source.high : source.low))
                .collect(Collectors.joining("."));
    }

    /** Returns the offset at which to continue. Applies to an oldest-first scan of a single partition. */
    long nextOffset() {
        return sources.get(0).low;
    }

    static String cursorAtEnd(List<LogRange> ranges) {
        return ranges.stream().map(range -> range.id() + "-" + range.end()).collect(Collectors.joining("."));
    }
}
