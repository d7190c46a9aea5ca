package io.ternmq.jdbc.consume;

import io.ternmq.protocol.window.ParkedKey;
import java.util.ArrayList;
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
 * <p>Ordered consumers add entries whose number of messages is not positive, which a version without parking ignores.
 * While keys are parked, the text begins with the first parked offset. Such a version redelivers from there, so it
 * loses nothing.
 * <pre>
 *   5000+-3@1766495000000*1          three messages at or after the first parked offset
 *   NEXT+0@LIMIT*0                   the actual next offset and delivery limit
 *   FROM+0@HASH*0 END+0@COUNT*0      after that, for each parked key
 * </pre>
 *
 * <p>A version without fair keys could not find the messages of a parked fair key. So while those are parked, these
 * entries get negative offsets, which it ignores: a message's is lowered by 2^60, and a pair's by 2^62, with -1 as its
 * number. Further pairs follow the first: whether the group is ordered and the length of the header's name, and then
 * each character of that name.
 *
 * @param next the first undelivered offset
 * @param hiddenMs how long messages that may have been delivered after the checkpoint stay invisible
 * @param open the messages, without their rows
 * @param order null unless the messages are consumed in order, or keys are parked
 */
record UnackedText(
        long next,
        long hiddenMs,
        List<UnackedMessage> open,
        @Nullable Order order) {

    /**
     * @param limit the delivery limit
     * @param header the header by which a fair group has parked its keys, or empty
     */
    record Order(long limit, List<ParkedKey> parked, String header, boolean isOrdered) {}

    private static final long HIDDEN_MESSAGE = -(1L << 60);
    private static final long HIDDEN_PAIR = -(1L << 62);

    /**
     * Consecutive messages share an entry if their due times differ by less than this. The entry stores the latest of
     * their due times.
     */
    private static final long TOGETHER_MS = 1_000;

    String header() {
        return order == null ? "" : order.header;
    }

    boolean isOrdered() {
        return order != null && order.isOrdered;
    }

    List<ParkedKey> parked() {
        return order == null ? List.of() : order.parked;
    }

    /** Returns the offset before which every message is acknowledged or open. */
    private long trackedEnd() {
        return parked().stream().mapToLong(ParkedKey::fromOffset).reduce(next, Math::min);
    }

    long committed() {
        return open.isEmpty() ? trackedEnd() : Math.min(open.get(0).pos, trackedEnd());
    }

    /** Returns the delivery limit for the claim row. A version without parking loads every message below it. */
    long mark(long limit) {
        return parked().isEmpty() ? limit : Math.min(limit, trackedEnd() + PartitionCursor.UNACKED_MAX);
    }

    String write() {
        long trackedEnd = trackedEnd();
        StringBuilder text = new StringBuilder().append(trackedEnd).append('/').append(hiddenMs);
        UnackedMessage first = null;
        long dueMs = 0;
        int count = 0;
        for (UnackedMessage each : open) {
            boolean isSame = first != null
                    && each.pos == first.pos + count
                    && each.pos != trackedEnd
                    && each.attempts == first.attempts
                    && each.isReleased == first.isReleased
                    && each.dueMs >= first.dueMs
                    && each.dueMs - first.dueMs < TOGETHER_MS;
            if (isSame) {
                count++;
                dueMs = Math.max(dueMs, each.dueMs);
            } else {
                append(text, first, count, dueMs, trackedEnd);
                first = each;
                count = 1;
                dueMs = each.dueMs;
            }
        }
        append(text, first, count, dueMs, trackedEnd);
        if (order != null) {
            appendPair(text, next, order.limit);
            if (!order.header.isEmpty()) {
                appendPair(text, order.isOrdered ? 1 : 0, order.header.length());
                order.header.chars().forEach(character -> appendPair(text, 0, character));
            }
            for (ParkedKey each : order.parked) {
                appendPair(text, each.fromOffset(), each.key());
                appendPair(text, each.endOffset(), each.count());
            }
        }
        return text.toString();
    }

    private void appendPair(StringBuilder text, long first, long second) {
        text.append(' ')
                .append(header().isEmpty() ? first + "+0@" : (HIDDEN_PAIR + first) + "+-1@")
                .append(second)
                .append("*0");
    }

    private void append(StringBuilder text, @Nullable UnackedMessage first, int count, long dueMs, long trackedEnd) {
        if (first != null) {
            text.append(' ')
                    .append(first.pos < trackedEnd || header().isEmpty() ? first.pos : HIDDEN_MESSAGE + first.pos)
                    .append('+')
                    .append(first.pos < trackedEnd ? count : -count)
                    .append('@')
                    .append(dueMs);
            text.append(first.isReleased ? "*0" : "*").append(first.attempts);
        }
    }

    /** @param done the committed offset; if the text is empty, no message at or after this offset was delivered */
    static UnackedText read(String text, long done) {
        if (text.isEmpty()) {
            return new UnackedText(done, 0, List.of(), null);
        }
        String[] entries = text.split(" ", -1);
        int slash = entries[0].indexOf('/');
        List<UnackedMessage> open = new ArrayList<>();
        List<Long> values = new ArrayList<>();
        boolean hasHeader = false;
        for (int i = 1; i < entries.length; i++) {
            String entry = entries[i];
            int plus = entry.indexOf('+');
            int at = entry.indexOf('@');
            int star = entry.indexOf('*');
            long pos = Long.parseLong(entry.substring(0, plus));
            int count = Integer.parseInt(entry.substring(plus + 1, at));
            long dueMs = Long.parseLong(entry.substring(at + 1, star));
            int attempts = Integer.parseInt(entry.substring(star + 1));
            if (count == 0 || pos < HIDDEN_MESSAGE) {
                hasHeader |= pos < 0;
                values.add(pos < 0 ? pos - HIDDEN_PAIR : pos);
                values.add(dueMs);
                continue;
            }
            pos = pos < 0 ? pos - HIDDEN_MESSAGE : pos;
            for (int n = 0; n < Math.abs(count); n++) {
                UnackedMessage message = new UnackedMessage(pos + n, attempts, dueMs);
                message.isReleased = entry.charAt(star + 1) == '0' && entry.length() > star + 2;
                open.add(message);
            }
        }
        long hiddenMs = Long.parseLong(entries[0].substring(slash + 1));
        return values.isEmpty()
                ? new UnackedText(Long.parseLong(entries[0].substring(0, slash)), hiddenMs, open, null)
                : new UnackedText(values.get(0), hiddenMs, open, order(values, hasHeader));
    }

    private static Order order(List<Long> values, boolean hasHeader) {
        StringBuilder header = new StringBuilder();
        int first = hasHeader ? 4 : 2;
        for (; hasHeader && header.length() < values.get(3); first += 2) {
            header.append((char) values.get(first + 1).intValue());
        }
        List<ParkedKey> parked = new ArrayList<>();
        for (int i = first; i < values.size(); i += 4) {
            parked.add(new ParkedKey(values.get(i + 1), values.get(i), values.get(i + 2), values.get(i + 3)));
        }
        return new Order(values.get(1), parked, header.toString(), !hasHeader || values.get(2) == 1);
    }
}
