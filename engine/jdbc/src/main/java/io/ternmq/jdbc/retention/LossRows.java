package io.ternmq.jdbc.retention;

import io.ternmq.admin.problem.RetentionRules;
import io.ternmq.admin.problem.RetentionRules.Loss;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.state.Entry;
import io.ternmq.jdbc.state.EntryRows;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The unconsumed messages that limits have deleted lately, for all processes to report. One entry has a line
 * {@code GROUP TOPIC MESSAGES LAST_MS} for each. Runs on the thread that holds the connection.
 */
record LossRows(Dialect dialect) {
    private static final Logger LOG = LoggerFactory.getLogger(LossRows.class);
    private static final String NAME = "lost";

    List<Loss> read(Connection connection) throws SQLException {
        return parse(new EntryRows(dialect)
                .get(connection, RetentionRows.SPACE, NAME)
                .map(Entry::value));
    }

    void add(Connection connection, List<Loss> added, long nowMs) throws SQLException {
        if (added.isEmpty()) {
            return;
        }
        RetentionRules.recent(added, nowMs).forEach(loss -> LOG.warn("Messages have expired: {}", loss.text()));
        new EntryRows(dialect).update(connection, RetentionRows.SPACE, NAME, stored -> {
            List<Loss> all = new ArrayList<>(added);
            all.addAll(parse(stored));
            return Optional.of(RetentionRules.recent(all, nowMs).stream()
                    .map(loss -> loss.group() + ' ' + loss.topic() + ' ' + loss.messages() + ' ' + loss.lastMs())
                    .collect(Collectors.joining("\n")));
        });
    }

    private static List<Loss> parse(Optional<String> text) {
        return text.orElse("")
                .lines()
                .map(line -> line.split(" ", -1))
                .map(fields -> new Loss(fields[0], fields[1], Long.parseLong(fields[2]), Long.parseLong(fields[3])))
                .toList();
    }
}
