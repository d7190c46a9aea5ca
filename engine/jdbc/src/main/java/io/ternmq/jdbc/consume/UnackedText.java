package io.ternmq.jdbc.consume;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The text form of the unacknowledged messages in a claim row. Consecutive messages that were delivered together form
 * one entry.
 * <pre>
 *   1200/60000 1188+3@1766495000000*1 1196+1@1766495120000*4
 *   │    │     │    │ │             └ delivery count; after a 0 if it waits for a retry
 *   │    │     │    │ └ invisible until
 *   │    │     │    └ number of messages
 *   │    │     └ first offset
 *   │    └ ms after the checkpoint for which later deliveries may still be in flight
 *   └ first undelivered offset at the checkpoint
 * </pre>
 *
 * @param next the first undelivered offset
 * @param hiddenMs how long messages that may have been delivered after the checkpoint stay invisible
 * @param open the messages, without their rows
 */
record UnackedText(long next, long hiddenMs, List<UnackedMessage> open) {

    /**
     * Consecutive messages share an entry if their due times differ by less than this. The entry stores the latest of
     * their due times.
     */
    private static final long TOGETHER_MS = 1_000;

    static String write(long next, long hiddenMs, Collection<UnackedMessage> open) {
        StringBuilder text = new StringBuilder().append(next).append('/').append(hiddenMs);
        UnackedMessage first = null;
        long dueMs = 0;
        int count = 0;
        for (UnackedMessage each : open) {
            boolean isSame = first != null
                    && each.pos == first.pos + count
                    && each.attempts == first.attempts
                    && each.isReleased == first.isReleased
                    && each.dueMs >= first.dueMs
                    && each.dueMs - first.dueMs < TOGETHER_MS;
            if (isSame) {
                count++;
                dueMs = Math.max(dueMs, each.dueMs);
            } else {
                append(text, first, count, dueMs);
                first = each;
                count = 1;
                dueMs = each.dueMs;
            }
        }
        append(text, first, count, dueMs);
        return text.toString();
    }

    private static void append(StringBuilder text, @Nullable UnackedMessage first, int count, long dueMs) {
        if (first != null) {
            text.append(' ')
                    .append(first.pos)
                    .append('+')
                    .append(count)
                    .append('@')
                    .append(dueMs);
            text.append(first.isReleased ? "*0" : "*").append(first.attempts);
        }
    }

    /** @param done the committed offset; if the text is empty, no message at or after this offset was delivered */
    static UnackedText read(String text, long done) {
        if (text.isEmpty()) {
            return new UnackedText(done, 0, List.of());
        }
        String[] entries = text.split(" ", -1);
        int slash = entries[0].indexOf('/');
        List<UnackedMessage> open = new ArrayList<>();
        for (int i = 1; i < entries.length; i++) {
            String entry = entries[i];
            int plus = entry.indexOf('+');
            int at = entry.indexOf('@');
            int star = entry.indexOf('*');
            long pos = Long.parseLong(entry.substring(0, plus));
            int count = Integer.parseInt(entry.substring(plus + 1, at));
            long dueMs = Long.parseLong(entry.substring(at + 1, star));
            int attempts = Integer.parseInt(entry.substring(star + 1));
            for (int n = 0; n < count; n++) {
                UnackedMessage message = new UnackedMessage(pos + n, attempts, dueMs);
                message.isReleased = entry.charAt(star + 1) == '0' && entry.length() > star + 2;
                open.add(message);
            }
        }
        return new UnackedText(
                Long.parseLong(entries[0].substring(0, slash)), Long.parseLong(entries[0].substring(slash + 1)), open);
    }
}
