package io.ternmq.protocol.state;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Identifies a row of a {@link StateTable}, for code that does not know the type of its value.
 *
 * @param names what the row describes, such as a group and its member; any text
 */
public record StateId(StateKind kind, List<String> names) {
    public StateId {
        names = List.copyOf(names);
    }

    // Written out, because the generated methods load many classes when a queue opens.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof StateId id && kind == id.kind && names.equals(id.names);
    }

    @Override
    public int hashCode() {
        return 31 * names.hashCode() + kind.code();
    }

    @Override
    public String toString() {
        return names.isEmpty() ? kind.name() : kind + " " + names;
    }
}
