package io.ternmq.shard.legacy;

import io.ternmq.protocol.legacy.LegacyText;
import io.ternmq.shard.ClockHistory;
import java.util.List;

/** The text that a backup's manifest also has. */
public final class ClockHistoryText implements LegacyText<ClockHistory> {

    @Override
    public ClockHistory parse(List<String> names, String text) {
        return ClockHistory.parse(text);
    }
}
