package io.ternmq.broker.legacy;

import io.ternmq.broker.admin.RedrivenLetters;
import io.ternmq.protocol.legacy.LegacyText;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** The floor, the fence and the single marks, as in {@code 7|6:4096|9:8192,12:9000}. A mark is offset and position. */
public final class RedrivenLettersText implements LegacyText<RedrivenLetters> {

    @Override
    public RedrivenLetters parse(List<String> names, String text) {
        try {
            return text.isEmpty() ? RedrivenLetters.NONE : read(text.split("\\|", -1));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "marks of dead letters that were redriven: '" + text + "' (expected: 7|6:4096|9:8192)", e);
        }
    }

    private static RedrivenLetters read(String[] parts) {
        if (parts.length != 3) {
            throw new IllegalArgumentException("parts: " + parts.length + " (expected: 3)");
        }
        SortedMap<Long, Long> ahead = new TreeMap<>();
        for (String mark : parts[2].isEmpty() ? new String[0] : parts[2].split(",", -1)) {
            ahead.put(offset(mark), position(mark));
        }
        String fence = parts[1].isEmpty() ? "-1:0" : parts[1];
        return new RedrivenLetters(Long.parseLong(parts[0]), offset(fence), position(fence), ahead);
    }

    private static long offset(String mark) {
        return Long.parseLong(mark.substring(0, Math.max(0, mark.indexOf(':'))));
    }

    private static long position(String mark) {
        return Long.parseLong(mark.substring(mark.indexOf(':') + 1));
    }
}
