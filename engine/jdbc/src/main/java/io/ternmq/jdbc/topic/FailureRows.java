package io.ternmq.jdbc.topic;

import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.state.Entry;
import io.ternmq.jdbc.state.EntryRows;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The last errors of an ordered group in a partition, by offset, which explain its blocked keys. The entry
 * {@code GROUP/PARTITION} has a line {@code OFFSET ERROR} for each.
 */
public record FailureRows(Dialect dialect) {
    private static final String SPACE = "failure";

    /** The same limit as on a server. */
    private static final int FAILURES_MAX = 16;

    /** Adds an error to a map in insertion order, and evicts the oldest beyond the limit. */
    public static void remember(Map<Long, String> errors, long offset, String error) {
        errors.remove(offset);
        errors.put(offset, error);
        if (errors.size() > FAILURES_MAX) {
            errors.remove(errors.keySet().iterator().next());
        }
    }

    public Map<Long, String> read(Connection connection, int group, int part) throws SQLException {
        return parse(new EntryRows(dialect)
                .get(connection, SPACE, group + "/" + part)
                .map(Entry::value)
                .orElse(""));
    }

    public void add(Connection connection, int group, int part, Map<Long, String> errors) throws SQLException {
        new EntryRows(dialect).update(connection, SPACE, group + "/" + part, stored -> {
            Map<Long, String> all = parse(stored.orElse(""));
            errors.forEach((offset, error) -> remember(all, offset, error.replaceAll("\\p{Cc}", " ")));
            return Optional.of(all.entrySet().stream()
                    .map(each -> each.getKey() + " " + each.getValue())
                    .collect(Collectors.joining("\n")));
        });
        // Checked after the write, so that a concurrent deletion cannot leave the entry behind.
        String claim = "SELECT grp FROM tern_claim WHERE grp = ? AND part = ?";
        if (dialect.number(connection, claim, group, part).isEmpty()) {
            delete(connection, group, part);
        }
    }

    /** Call after deleting the claim. */
    void delete(Connection connection, int group, int part) throws SQLException {
        delete(connection, group + "/" + part);
    }

    /** Call after deleting the group's claims. */
    void deleteGroup(Connection connection, int group) throws SQLException {
        delete(connection, group + "/%");
    }

    /** Call after deleting the partition's claims. */
    void deletePartition(Connection connection, int part) throws SQLException {
        delete(connection, "%/" + part);
    }

    private void delete(Connection connection, String pattern) throws SQLException {
        dialect.update(connection, "DELETE FROM tern_entry WHERE space = ? AND name LIKE ?", SPACE, pattern);
    }

    private static Map<Long, String> parse(String text) {
        Map<Long, String> errors = new LinkedHashMap<>();
        text.lines().map(line -> line.split(" ", 2)).forEach(line -> errors.put(Long.valueOf(line[0]), line[1]));
        return errors;
    }
}
