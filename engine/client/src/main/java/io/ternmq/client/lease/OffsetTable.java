package io.ternmq.client.lease;

import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Parses a POP response field that holds a number per queue or per message. Entries have the form
 * {@code mark name number} and are separated by {@code ;}. The mark is a character that says whether the entry is for
 * the topic itself or for a retry topic. The name is a queue id, or {@code qo‹queue›%‹offset›} for a single message.
 */
final class OffsetTable {

    private final Map<String, Long> numbers = new HashMap<>();

    /** @throws IllegalArgumentException if the text is malformed */
    static OffsetTable parse(@Nullable String text) {
        OffsetTable table = new OffsetTable();
        if (text != null && !text.isEmpty()) {
            for (String row : text.split(";", -1)) {
                int end = row.lastIndexOf(' ');
                table.numbers.put(row.substring(0, Math.max(0, end)), Long.parseLong(row.substring(end + 1)));
            }
        }
        return table;
    }

    boolean isEmpty() {
        return numbers.isEmpty();
    }

    OptionalLong ofQueue(char mark, int queueId) {
        return numbers.isEmpty() ? OptionalLong.empty() : find(mark + " " + queueId);
    }

    OptionalLong ofMessage(char mark, int queueId, long offset) {
        return numbers.isEmpty() ? OptionalLong.empty() : find(mark + " qo" + queueId + '%' + offset);
    }

    private OptionalLong find(String name) {
        Long number = numbers.get(name);
        return number == null ? OptionalLong.empty() : OptionalLong.of(number);
    }
}
