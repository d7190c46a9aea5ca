package io.ternmq.jdbc.admin;

import io.ternmq.Filter;
import io.ternmq.InvalidRequestException;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.MessageQuery;
import io.ternmq.admin.common.MergedScan;
import io.ternmq.admin.common.PageSize;
import io.ternmq.admin.common.ScanCursor;
import io.ternmq.jdbc.message.MessageRow;
import io.ternmq.jdbc.message.RowFilters;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.runtime.message.EpochMillis;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The partitions of one {@link MergedScan} in a database, and their shared budget. Not thread-safe. */
final class LogScan {
    static final int PARTITIONS_MAX = 512;

    /** The most messages that one page examines. */
    static final int COUNT_MAX = 20_000;

    private static final long SEARCHED_BYTES_MAX = 64 << 20;
    private static final long PROPERTIES_CHARS_MAX = 16 << 20;
    private static final int FIRST_FETCH_MAX = 16;
    private static final int FETCH_MAX = 256;

    private final LogRows rows;
    private final MessageQuery query;
    private final Predicate<LogEntry> wanted;
    private int examined;
    private long searchedBytes;
    private long propertiesChars;

    /** The offsets of one partition that remain to be examined. */
    private final class Source implements MergedScan.Source<LogEntry> {
        private final LogRange range;
        private final Deque<LogEntry> fetched = new ArrayDeque<>();
        private long low;
        private long high;
        private int fetchCount;
        private boolean hasPeeked;

        Source(LogRange range, ScanCursor.Window window, int fetchCount) {
            this.range = range;
            this.low = window.begin();
            this.high = window.end();
            this.fetchCount = fetchCount;
        }

        @Override
        public int id() {
            return range.id();
        }

        /** The first call ignores the limits on bytes, so that every page makes progress. */
        @Override
        public @Nullable LogEntry peek() {
            while (fetched.isEmpty() && low < high) {
                boolean isLarge = searchedBytes >= SEARCHED_BYTES_MAX || propertiesChars >= PROPERTIES_CHARS_MAX;
                if (examined >= COUNT_MAX || (isLarge && hasPeeked)) {
                    return null;
                }
                fetch();
            }
            hasPeeked = true;
            return fetched.peek();
        }

        @Override
        public boolean isFinished() {
            return low >= high;
        }

        @Override
        public boolean matches(LogEntry peeked) {
            return wanted.test(peeked);
        }

        @Override
        public boolean addTo(PageSize size, LogEntry peeked) {
            return size.add(peeked.view(LogRows.NO_BODY), Math.min(peeked.bodyBytes(), query.bodyBytesMax()));
        }

        @Override
        public LogEntry take(LogEntry peeked) {
            pass(fetched.remove().offset());
            return peeked;
        }

        @Override
        public long position() {
            return query.newestFirst() ? high : low;
        }

        @Override
        public long remaining() {
            return high - low;
        }

        private void fetch() {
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

        private void pass(long offset) {
            if (query.newestFirst()) {
                high = offset;
            } else {
                low = offset + 1;
            }
        }
    }

    private LogScan(LogRows rows, MessageQuery query, Predicate<LogEntry> isWanted) {
        this.rows = rows;
        this.query = query;
        this.wanted = compile(query.filter()).and(isWanted);
    }

    /**
     * @param ranges the partitions to scan; the topic and partition in the query are ignored
     * @param limit the length of the page that will be read
     */
    static MergedScan<LogEntry> of(LogRows rows, List<LogRange> ranges, MessageQuery query, String cursor, int limit) {
        return of(rows, ranges, query, entry -> true, cursor, limit);
    }

    /** @param isWanted a condition in addition to the query's filter */
    static MergedScan<LogEntry> of(
            LogRows rows,
            List<LogRange> ranges,
            MessageQuery query,
            Predicate<LogEntry> isWanted,
            String cursor,
            int limit) {
        List<Source> sources = new LogScan(rows, query, isWanted).sources(ranges, ScanCursor.parse(cursor), limit);
        return new MergedScan<>(sources, LogEntry.OLDEST_FIRST, query.newestFirst());
    }

    private List<Source> sources(List<LogRange> ranges, ScanCursor start, int limit) {
        Map<Integer, Long> lows = offsetsAt(ranges, query.from());
        Map<Integer, Long> highs = offsetsAt(ranges, query.to());
        List<Source> sources = new ArrayList<>();
        for (LogRange range : ranges) {
            var stored = new ScanCursor.Window(
                    lows.getOrDefault(range.id(), range.begin()), highs.getOrDefault(range.id(), range.end()));
            int fetchCount = Math.min(FIRST_FETCH_MAX, limit / ranges.size() + 1);
            sources.add(new Source(range, start.remaining(range.id(), stored, query), fetchCount));
        }
        return sources;
    }

    private Map<Integer, Long> offsetsAt(List<LogRange> ranges, @Nullable Instant time) {
        return time == null ? Map.of() : rows.offsetsAt(ranges, EpochMillis.ms(time));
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
}
