package io.ternmq.shard.legacy;

import io.ternmq.protocol.legacy.LegacyText;
import java.util.List;

/** A log position, or {@code open} for the highest one. */
public final class RetentionUntilText implements LegacyText<Long> {

    @Override
    public Long parse(List<String> names, String text) {
        return text.equals("open") ? Long.MAX_VALUE : Long.parseLong(text);
    }
}
