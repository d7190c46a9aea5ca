package io.ternmq.cli.copy;

import io.ternmq.engine.StoredMessage;
import io.ternmq.protocol.message.PropertyNames;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The origin of a copied message, stored in the message property {@value #PROPERTY} as three space-separated fields.
 *
 * <pre>
 *   source              position    sent (epoch ms)
 *   orders/database/3   offset      1766495000000     a message of that partition
 *   delayed:orders      due time    1766495000000     a delayed message for that topic
 *   retry:billing       attempt     1766495000000     a retry for that group
 * </pre>
 */
record CopyMark(String source, long position, long sentMs) {
    static final String PROPERTY = PropertyNames.COPIED_FROM;
    static final String DELAYED = "delayed:";
    static final String RETRY = "retry:";

    private static final Pattern FORM = Pattern.compile("(\\S+) (\\d{1,18}) (-?\\d{1,18})");

    /** Returns null if the message has no valid {@value #PROPERTY} property. */
    static @Nullable CopyMark of(StoredMessage message) {
        Matcher words = FORM.matcher(message.properties().getOrDefault(PROPERTY, ""));
        return words.matches()
                ? new CopyMark(words.group(1), Long.parseLong(words.group(2)), Long.parseLong(words.group(3)))
                : null;
    }

    /** Returns whether the message was copied while it was still delayed or waiting for a retry. */
    boolean isWaiting() {
        return source.startsWith(DELAYED) || source.startsWith(RETRY);
    }

    @Override
    public String toString() {
        return source + ' ' + position + ' ' + sentMs;
    }
}
