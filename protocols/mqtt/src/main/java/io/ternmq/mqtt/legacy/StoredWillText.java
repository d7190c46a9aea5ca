package io.ternmq.mqtt.legacy;

import io.ternmq.mqtt.connection.StoredWill;
import io.ternmq.protocol.legacy.LegacyText;
import java.util.List;

/** The due time, the delay and the user's identity, each on a line, and then the content. */
public final class StoredWillText implements LegacyText<StoredWill> {

    @Override
    public StoredWill parse(List<String> names, String text) {
        String[] parts = text.split("\n", 4);
        if (parts.length < 4) {
            throw new IllegalArgumentException("lines: " + parts.length + " (expected: 4)");
        }
        return new StoredWill(Long.parseLong(parts[0]), Long.parseLong(parts[1]), parts[2], parts[3]);
    }
}
