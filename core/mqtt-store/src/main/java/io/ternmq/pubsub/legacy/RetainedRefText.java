package io.ternmq.pubsub.legacy;

import io.ternmq.protocol.legacy.TextForm;
import io.ternmq.pubsub.RetainedRef;
import java.util.List;

/** {@code POSITION TOPIC_ID}, or only the position if a version without topic ids has stored it. */
public final class RetainedRefText implements TextForm<RetainedRef.Stored> {
    @Override
    public String format(RetainedRef.Stored value) {
        return value.position() + (value.topicId() == RetainedRef.LEGACY_ID ? "" : " " + value.topicId());
    }

    @Override
    public RetainedRef.Stored parse(List<String> names, String text) {
        String[] words = text.split(" ", 2);
        return new RetainedRef.Stored(
                Long.parseLong(words[0]), words.length == 1 ? RetainedRef.LEGACY_ID : Integer.parseInt(words[1]));
    }
}
