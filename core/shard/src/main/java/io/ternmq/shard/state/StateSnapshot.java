package io.ternmq.shard.state;

import io.ternmq.protocol.naming.SettingKey;
import io.ternmq.protocol.state.StateTable;
import io.ternmq.shard.legacy.LegacyState;
import io.ternmq.shard.record.RecordInput;
import io.ternmq.shard.record.RecordOutput;
import io.ternmq.shard.record.SettingPut;
import io.ternmq.shard.record.StateChanged;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The layout of the key-value entries and the state table in checkpoints and catalog images: a count and that many
 * {@link SettingPut}s, then each typed row as a marker and a {@link StateChanged}. Feature level 2 has no typed rows.
 */
public final class StateSnapshot {
    private static final int ROW_MARKER = -64;

    private StateSnapshot() {}

    public static void write(Map<SettingKey, String> settings, StateTable table, RecordOutput out) {
        int[] count = {settings.size()};
        table.forEach((id, value) -> count[0] += LegacyState.isEntry(value) ? 1 : 0);
        out.intValue(count[0]);
        settings.forEach((key, value) -> new SettingPut(key, value).encode(out));
        table.forEach((id, value) -> {
            if (LegacyState.isEntry(value)) {
                LegacyState.put(id, value).encode(out);
            }
        });
        table.forEach((id, value) -> {
            if (!LegacyState.isEntry(value)) {
                new StateChanged(id, value).encode(out.intValue(ROW_MARKER));
            }
        });
    }

    public static void read(RecordInput in, Consumer<SettingPut> settings, Consumer<StateChanged> rows) {
        for (int left = in.count(1); left > 0; left--) {
            String namespace = in.string().intern(); // Interned, because all settings share a few namespaces.
            var put = new SettingPut(new SettingKey(namespace, in.string()), in.string());
            if (LegacyState.read(put) instanceof StateChanged row) {
                rows.accept(row);
            } else {
                settings.accept(put);
            }
        }
        while (in.trySkip(ROW_MARKER)) {
            rows.accept(StateChanged.decode(in));
        }
    }
}
