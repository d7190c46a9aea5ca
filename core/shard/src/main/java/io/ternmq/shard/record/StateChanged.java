package io.ternmq.shard.record;

import io.ternmq.protocol.state.StateId;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateValue;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sets or deletes a row of the server's own state.
 *
 * @param value null to delete the row
 */
public record StateChanged(StateId id, @Nullable StateValue value) implements ControlRecord {
    static final int KIND = 64;
    private static final int DELETED = -1;

    @Override
    public int kind() {
        return KIND;
    }

    @Override
    public void encode(RecordOutput out) {
        out.intValue(id.kind().code()).intValue(id.names().size());
        id.names().forEach(out::string);
        if (value == null) {
            out.intValue(DELETED);
        } else {
            out.intValue(value.version()).bytes(value.bytes());
        }
    }

    public static StateChanged decode(RecordInput in) {
        StateKind kind = StateKind.of(in.intValue());
        List<String> names = new ArrayList<>();
        for (int left = in.count(Integer.BYTES); left > 0; left--) {
            names.add(in.string());
        }
        return new StateChanged(
                new StateId(kind, names), in.trySkip(DELETED) ? null : new StateValue(in.intValue(), in.bytes()));
    }

    /** Hides secret values. */
    @Override
    public String toString() {
        if (value == null) {
            return "StateChanged[" + id + ", deleted]";
        }
        return "StateChanged[" + id + ", value="
                + (id.kind().isSecret() ? "(" + value.bytes().length + " bytes, not shown)" : value.describe()) + "]";
    }
}
