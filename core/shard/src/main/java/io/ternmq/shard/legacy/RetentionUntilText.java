package io.ternmq.shard.legacy;

import io.ternmq.protocol.legacy.LegacyText;
import io.ternmq.shard.command.TopicDeletion;
import java.util.List;

/** A log position, or {@code open}. */
public final class RetentionUntilText implements LegacyText<Long> {
    @Override
    public String format(Long value) {
        return value == TopicDeletion.OPEN ? "open" : value.toString();
    }

    @Override
    public Long parse(List<String> names, String text) {
        return text.equals("open") ? TopicDeletion.OPEN : Long.parseLong(text);
    }
}
