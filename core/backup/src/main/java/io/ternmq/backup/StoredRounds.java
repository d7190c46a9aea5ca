package io.ternmq.backup;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The rounds of one history in a store. Each is created once and never replaced, so a deposed leader cannot overwrite
 * the next leader's round, and no lock is needed. Not thread-safe.
 *
 * @param history its name
 */
record StoredRounds(BackupStore store, String history) {
    static final String PREFIX = "round-";

    private static final Pattern NUMBER = Pattern.compile("\\d{12}");

    /** The dot keeps one history's name from being the prefix of another's. */
    private String prefix() {
        return PREFIX + history + ".";
    }

    String name(long number) {
        return prefix() + String.format(Locale.ROOT, "%012d", number);
    }

    /** Returns the numbers in ascending order. */
    List<Long> numbers() throws IOException {
        return store.list(prefix()).keySet().stream()
                .map(name -> name.substring(prefix().length()))
                .filter(NUMBER.asMatchPredicate())
                .map(Long::valueOf)
                .sorted()
                .toList();
    }

    /** Returns null if there is no such round. */
    @Nullable
    Round read(long number) throws IOException {
        try {
            return Round.decode(name(number), store.get(name(number), Round.BYTES_MAX));
        } catch (NoSuchFileException missing) {
            return null;
        }
    }

    /** Returns the index of the last of these rounds that continues the logs, or -1. */
    int lastContinuing(List<Long> numbers, List<Round.Cursor> ends) throws IOException {
        int found = -1;
        for (int low = 0, high = numbers.size() - 1; low <= high; ) {
            int middle = (low + high) >>> 1;
            int index = middle;
            Round round = readIntact(numbers.get(index));
            while (round == null && index < high) {
                round = readIntact(numbers.get(++index));
            }
            if (round != null && round.continues(ends)) {
                found = index;
                low = index + 1;
            } else {
                high = middle - 1;
            }
        }
        return found;
    }

    /** Like {@link #read}, but also returns null for a corrupt round. */
    @Nullable
    Round readIntact(long number) throws IOException {
        try {
            return read(number);
        } catch (CorruptFileException corrupt) {
            return null;
        }
    }

    /**
     * Deletes the rounds that a backup has replaced, oldest first. The last one stays, because it numbers the next.
     *
     * @param backup null to delete all
     */
    void deleteBefore(@Nullable BackupManifest backup) throws IOException {
        List<Long> numbers = numbers();
        int count = backup == null ? numbers.size() : Math.max(0, lastContinuing(numbers, backup.cuts()));
        store.delete(numbers.subList(0, count).stream().map(this::name).toList());
    }
}
