package io.ternmq.jdbc.state;

import io.ternmq.admin.DefinitionAdmin.Kind;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;

/**
 * The groups that were created or changed through the admin interface, and so are never temporary. Runs on the thread
 * that holds the connection.
 */
public record DeclaredGroupRows(EntryRows rows) {
    private static final String SPACE = "declared-group";

    public void add(Connection connection, String group) throws SQLException {
        var _ = rows.update(connection, SPACE, group, _ -> Optional.of("true"));
    }

    /** A group that has an owner counts too. */
    public boolean contains(Connection connection, String group) throws SQLException {
        return rows.get(connection, SPACE, group).isPresent()
                || new OwnerEntries(rows).hasOwner(connection, Kind.GROUP, group);
    }

    public void remove(Connection connection, String group) throws SQLException {
        var _ = rows.update(connection, SPACE, group, _ -> Optional.empty());
    }
}
