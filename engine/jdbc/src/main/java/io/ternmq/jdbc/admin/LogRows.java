package io.ternmq.jdbc.admin;

import io.ternmq.admin.MessageView;
import io.ternmq.admin.common.SearchRules;
import io.ternmq.jdbc.message.MessageRow;
import io.ternmq.jdbc.message.MessageRows;
import io.ternmq.jdbc.sql.Statements;
import io.ternmq.protocol.window.DeliveryKeys;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the log tables by primary key. Bodies are read last, and only for the messages that are shown. Thread-safe. */
record LogRows(AdminSql sql) {
    static final byte[] NO_BODY = {};

    private static final int LOCATIONS_PER_STATEMENT = 128;
    private static final long PROPERTIES_CHARS_MAX = 8 << 20;
    private static final int KEY_CHARS_SHOWN = 32_768;

    record Location(LogRange range, long offset) {
        private List<Long> key() {
            return List.of((long) range.id(), offset);
        }
    }

    /**
     * Selects rows of one log table.
     *
     * @param to exclusive
     * @param condition further restricts the rows, with a placeholder for each of the values
     */
    record Window(LogRange range, long from, long to, String condition, List<?> values) {
        Window(LogRange range, long from, long to) {
            this(range, from, to, "1 = 1", List.of());
        }
    }

    /**
     * May end early with a list that {@linkplain #isFull is full}.
     *
     * @param text a substring that the database searches for in each body; null for none
     */
    List<LogEntry> entries(Window window, boolean newestFirst, int countMax, @Nullable String text) {
        List<Object> values = new ArrayList<>();
        if (text != null) {
            values.add(text.getBytes(StandardCharsets.UTF_8));
        }
        values.addAll(List.of(window.range.id(), window.from, window.to));
        values.addAll(window.values);
        values.add(countMax);
        List<Listed> listed = sql.list(
                "SELECT pos, id, sent_at, stored_at, " + MessageRows.INLINE_PROPS + ", octet_length(body), "
                        + (text == null ? "1" : "position(? IN body)")
                        + " FROM " + window.range.table(window.from) + " WHERE part = ? AND pos >= ? AND pos < ? AND ("
                        + window.condition + ") ORDER BY pos" + (newestFirst ? " DESC" : "") + " LIMIT ?",
                row -> new Listed(
                        row.getLong(1),
                        row.getString(2),
                        row.getLong(3),
                        row.getLong(4),
                        row.getString(5),
                        row.getInt(6),
                        row.getInt(7) > 0),
                values);
        List<LogEntry> entries = new ArrayList<>();
        for (Listed each : listed) {
            String props = each.props;
            if (props == null) {
                if (isFull(entries)) {
                    break;
                }
                Location location = new Location(window.range, each.pos);
                props = read(List.of(location), "props", row -> row.getString(3))
                        .get(location);
            }
            if (props != null) { // or else retention has just deleted it
                MessageRow row = MessageRow.of(each.pos, each.id, each.sentMs, each.storedMs, props, NO_BODY);
                entries.add(new LogEntry(window.range, row, each.bodyBytes, each.hasText));
            }
        }
        return entries;
    }

    /** @param props null if they are large */
    private record Listed(
            long pos,
            String id,
            long sentMs,
            long storedMs,
            @Nullable String props,
            int bodyBytes,
            boolean hasText) {}

    /** Returns whether the properties of these entries are so large that no more should be loaded. */
    static boolean isFull(List<LogEntry> entries) {
        long chars = entries.stream()
                .flatMap(entry -> entry.row().all().entrySet().stream())
                .mapToLong(property ->
                        property.getKey().length() + (long) property.getValue().length())
                .sum();
        return chars >= PROPERTIES_CHARS_MAX;
    }

    Optional<LogEntry> entry(LogRange range, long offset) {
        return leadingEntries(range, List.of(offset)).stream().findFirst();
    }

    /** Returns the entries of as many of the first offsets as ascend, exist, and are found by one statement. */
    List<LogEntry> leadingEntries(LogRange range, List<Long> offsets) {
        long first = offsets.get(0);
        if (first < range.begin() || first >= range.end()) {
            return List.of();
        }
        var window = new Window(range, first, Math.min(range.end() - 1, Collections.max(offsets)) + 1);
        List<LogEntry> leading = new ArrayList<>();
        for (LogEntry entry : entries(window, false, offsets.size(), null)) {
            if (entry.offset() == offsets.get(leading.size())
                    && range.table(entry.offset()).equals(range.table(first))) {
                leading.add(entry);
            }
        }
        return Collections.unmodifiableList(leading);
    }

    /** Adds the bodies. Leaves out a message that retention or a failover has removed since its entry was read. */
    List<MessageView> views(List<LogEntry> entries, int bodyBytesMax) {
        if (bodyBytesMax <= 0) {
            return entries.stream().map(entry -> entry.view(NO_BODY)).toList();
        }
        Map<Location, Map.Entry<Long, byte[]>> bodies = read(
                entries.stream().map(LogEntry::location).toList(),
                "stored_at, " + truncatedBody(bodyBytesMax),
                row -> Map.entry(row.getLong(3), row.getBytes(4)));
        return entries.stream()
                .flatMap(entry -> Stream.ofNullable(bodies.get(entry.location()))
                        .filter(body -> body.getKey() == entry.row().storedMs())
                        .map(body -> entry.view(body.getValue())))
                .toList();
    }

    MessageView whole(LogEntry entry) {
        return views(List.of(entry), Integer.MAX_VALUE).stream()
                .findFirst()
                .orElseThrow(() -> SearchRules.unknownMessage(entry.range().topic(), entry.offsetId()));
    }

    static String truncatedBody(int bytesMax) {
        return bytesMax == Integer.MAX_VALUE ? "body" : "substring(body FROM 1 FOR " + bytesMax + ")";
    }

    /** Returns the store time of each message that exists, by the database clock. */
    Map<Location, Long> storedMs(Collection<Location> locations) {
        return read(locations, "stored_at", row -> row.getLong(3));
    }

    /** Estimates the size of each topic by name, from the oldest and newest message of each partition. */
    Map<String, Long> bytes(List<TopicState> topics) {
        Map<String, Long> bytes = new HashMap<>();
        read(
                        edges(topics.stream()
                                .flatMap(topic -> topic.partitions().stream())
                                .toList()),
                        "octet_length(body) + octet_length(props) + octet_length(id)",
                        row -> row.getLong(3))
                .forEach((at, size) -> bytes.merge(
                        at.range.topic(), size * at.range.count() / Math.min(2, at.range.count()), Long::sum));
        return bytes;
    }

    /** Returns the oldest and the newest message of each partition that has any. */
    static List<Location> edges(List<LogRange> ranges) {
        return ranges.stream()
                .filter(range -> range.count() > 0)
                .flatMap(range -> Stream.of(new Location(range, range.begin()), new Location(range, range.end() - 1)))
                .toList();
    }

    /**
     * Finds the offset of the first message stored at or after a time, for each partition id. If there is no such
     * message, the result is the end offset. The binary searches of all partitions run together, in rounds. An idle
     * partition needs only one round.
     */
    Map<Integer, Long> offsetsAt(List<LogRange> ranges, long timeMs) {
        long[] low = ranges.stream().mapToLong(LogRange::begin).toArray();
        long[] high = ranges.stream().mapToLong(LogRange::end).toArray();
        for (int round = 0; ; round++) {
            Map<Integer, Location> probes = new HashMap<>();
            for (int i = 0; i < low.length; i++) {
                if (low[i] < high[i]) {
                    long offset = round == 0 ? high[i] - 1 : round == 1 ? low[i] : (low[i] + high[i]) >>> 1;
                    probes.put(i, new Location(ranges.get(i), offset));
                }
            }
            if (probes.isEmpty()) {
                return IntStream.range(0, low.length)
                        .boxed()
                        .collect(Collectors.toMap(i -> ranges.get(i).id(), i -> low[i]));
            }
            Map<Location, Long> times = storedMs(probes.values());
            probes.forEach((i, probe) -> {
                if (times.getOrDefault(probe, Long.MIN_VALUE) < timeMs) {
                    low[i] = probe.offset + 1;
                } else {
                    high[i] = probe.offset;
                }
            });
        }
    }

    /** Returns the ordering key of each message that still exists; empty if it has none. */
    Map<Location, HashedKey> orderingKeys(Collection<Location> locations, String fairHeader) {
        return fromProperties(locations, row -> HashedKey.of(row, fairHeader));
    }

    /**
     * Derives a value from each message that still exists. Large properties are loaded one message at a time.
     *
     * @param extractor gets a row that has only the properties
     */
    <T> Map<Location, T> fromProperties(Collection<Location> locations, Function<MessageRow, T> extractor) {
        Function<String, T> parser = props -> extractor.apply(MessageRow.of(0, "", 0, 0, props, NO_BODY));
        Map<Location, Optional<T>> inline = read(
                locations,
                MessageRows.INLINE_PROPS,
                row -> Optional.ofNullable(row.getString(3)).map(parser));
        Map<Location, T> values = new HashMap<>();
        inline.forEach((location, value) -> {
            if (value.isPresent()) {
                values.put(location, value.get());
            } else {
                values.putAll(read(List.of(location), "props", row -> parser.apply(row.getString(3))));
            }
        });
        return values;
    }

    /** An ordering key's hash and its text, which is truncated because a key may be as large as a message. */
    record HashedKey(long hash, String shown) {
        private static HashedKey of(MessageRow row, String fairHeader) {
            String key = row.orderingGroup();
            return new HashedKey(
                    DeliveryKeys.of(key, fairHeader, row.all()::get).chainKey(),
                    key.length() > KEY_CHARS_SHOWN ? key.substring(0, KEY_CHARS_SHOWN) + "…" : key);
        }
    }

    /** Evaluates SQL expressions for each message. The row reader gets their values from the third column on. */
    private <T> Map<Location, T> read(Collection<Location> locations, String column, Statements.RowReader<T> reader) {
        Map<List<Long>, T> byKey = new HashMap<>();
        locations.stream()
                .distinct()
                .collect(Collectors.groupingBy(at -> at.range.table(at.offset)))
                .forEach((table, all) -> {
                    for (int from = 0; from < all.size(); from += LOCATIONS_PER_STATEMENT) {
                        List<Location> some = all.subList(from, Math.min(all.size(), from + LOCATIONS_PER_STATEMENT));
                        sql.list(
                                        "SELECT part, pos, " + column + " FROM " + table + " WHERE "
                                                + String.join(
                                                        " OR ",
                                                        Collections.nCopies(some.size(), "(part = ? AND pos = ?)")),
                                        row -> Map.entry(List.of(row.getLong(1), row.getLong(2)), reader.read(row)),
                                        some.stream()
                                                .flatMap(at -> at.key().stream())
                                                .toList())
                                .forEach(row -> byKey.put(row.getKey(), row.getValue()));
                    }
                });
        return locations.stream()
                .distinct()
                .filter(at -> byKey.containsKey(at.key()))
                .collect(Collectors.toMap(at -> at, at -> byKey.get(at.key())));
    }
}
