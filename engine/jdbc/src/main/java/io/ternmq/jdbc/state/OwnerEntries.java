package io.ternmq.jdbc.state;

import io.ternmq.admin.DefinitionAdmin.Claim;
import io.ternmq.admin.DefinitionAdmin.Kind;
import io.ternmq.admin.DefinitionAdmin.Owned;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The owners of definitions, by kind and name. Runs on the thread that holds the connection. */
public record OwnerEntries(EntryRows rows) {

    private static final String SPACE = "owner";

    public List<Owned> all(Connection connection) throws SQLException {
        return rows.list(connection, SPACE, "", Integer.MAX_VALUE).stream()
                .map(entry -> {
                    String[] kindAndName = entry.name().split("/", 2);
                    return new Owned(Kind.valueOf(kindAndName[0]), kindAndName[1], entry.value());
                })
                .toList();
    }

    boolean hasOwner(Connection connection, Kind kind, String name) throws SQLException {
        return rows.get(connection, SPACE, kind + "/" + name).isPresent();
    }

    /** Stores the owner if the claim allows it. Returns the entry's owner afterwards. */
    public Optional<String> claim(Connection connection, Claim claim, @Nullable String owner) throws SQLException {
        return rows.update(
                connection,
                SPACE,
                claim.kind() + "/" + claim.name(),
                current -> claim.isFree(current.orElse(null), owner) ? Optional.ofNullable(owner) : current);
    }

    /** Call when an entry is deleted, so that a successor of that name has no owner. */
    public void remove(Connection connection, Kind kind, String name) throws SQLException {
        var _ = rows.update(connection, SPACE, kind + "/" + name, _ -> Optional.empty());
    }
}
