package io.ternmq.jdbc.retention;

import io.ternmq.admin.common.QueueSeries;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.state.Entry;
import io.ternmq.jdbc.state.EntryRows;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Counts the messages that retention deleted before a group had consumed them. All processes share the counts.
 * Immutable; runs on the thread that holds the connection.
 */
public final class ExpiredRows {
    private static final String SPACE = "retention";
    private static final String NAME = "expired";

    /** The maximum number of group and topic pairs. Further pairs share one count, which bounds the entry's size. */
    private static final int PAIRS_MAX = 5_000;

    private final EntryRows entries;

    public record Count(String group, String topic, long messages) {}

    ExpiredRows(Dialect dialect) {
        this.entries = new EntryRows(dialect);
    }

    public List<Count> read(Connection connection) throws SQLException {
        return parse(entries.get(connection, SPACE, NAME).map(Entry::value).orElse(""));
    }

    /** Stored names contain no spaces. */
    private static List<Count> parse(String text) {
        return text.lines()
                .map(line -> line.split(" ", -1))
                .map(fields -> new Count(fields[0], fields[1], Long.parseLong(fields[2])))
                .toList();
    }

    void add(Connection connection, List<Count> lost) throws SQLException {
        if (lost.isEmpty()) {
            return;
        }
        entries.update(connection, SPACE, NAME, stored -> {
            Map<String, Long> counts = new TreeMap<>();
            parse(stored.orElse(""))
                    .forEach(count -> counts.put(count.group() + ' ' + count.topic(), count.messages()));
            for (Count count : lost) {
                String pair = count.group() + ' ' + count.topic();
                boolean fits = counts.size() < PAIRS_MAX || counts.containsKey(pair);
                counts.merge(fits ? pair : QueueSeries.REST + ' ' + QueueSeries.REST, count.messages(), Long::sum);
            }
            return Optional.of(counts.entrySet().stream()
                    .map(each -> each.getKey() + ' ' + each.getValue())
                    .collect(Collectors.joining("\n")));
        });
    }
}
