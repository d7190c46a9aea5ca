package io.ternmq.backup;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The rounds of one history in a store. Each is created once and never replaced, so a deposed leader cannot overwrite
 * the next leader's round, and no lock is needed. A search takes requests in the logarithm of their number. Not
 * thread-safe.
 *
 * @param history its name
 */
public record StoredRounds(BackupStore store, String history) {
    static final String PREFIX = "round-";
    static final long NONE = -1;
    /** A bucket lists this many names in one response. */
    static final int PAGE_NAMES = 1_000;

    private static final String GAP_PREFIX = "gap-";
    private static final Pattern NUMBER = Pattern.compile("\\d{12}");

    public record Numbered(long number, Round round) {}

    /** The dot keeps one history's name from being the prefix of another's. */
    private String prefix() {
        return PREFIX + history + ".";
    }

    String name(long number) {
        return prefix() + digits(number);
    }

    private static String digits(long number) {
        return String.format(Locale.ROOT, "%012d", number);
    }

    /** Returns the lowest numbers that are at least {@code from}, ascending. */
    List<Long> numbers(long from, int countMax) throws IOException {
        List<Long> numbers = new ArrayList<>();
        for (String after = from <= 0 ? "" : name(from - 1); numbers.size() < countMax; ) {
            int wanted = Math.min(PAGE_NAMES, countMax - numbers.size());
            List<String> names = store.namesAfter(prefix(), after, wanted);
            numbers.addAll(numbersIn(names, prefix()));
            if (names.size() < wanted) {
                break;
            }
            after = names.get(wanted - 1);
        }
        return numbers;
    }

    private static List<Long> numbersIn(List<String> names, String prefix) {
        return names.stream()
                .map(name -> name.substring(prefix.length()))
                .filter(NUMBER.asMatchPredicate())
                .map(Long::valueOf)
                .toList();
    }

    private long first(long from) throws IOException {
        List<Long> found = numbers(from, 1);
        return found.isEmpty() ? NONE : found.get(0);
    }

    /**
     * Returns the highest number, or {@link #NONE}.
     *
     * @param hint a number that was the highest a moment ago; 0 for none
     */
    long last(long hint) throws IOException {
        List<Long> page = numbers(hint, PAGE_NAMES);
        if (page.isEmpty()) {
            return hint <= 0 ? NONE : last(0);
        }
        long low = page.get(page.size() - 1);
        if (page.size() < PAGE_NAMES) {
            return low;
        }
        long step = PAGE_NAMES;
        for (long found; (found = first(low + step)) != NONE; step *= 2) {
            low = found;
        }
        while (step > PAGE_NAMES) {
            step /= 2;
            low = Math.max(low, first(low + step));
        }
        return last(low);
    }

    /** Returns null if there is no such round. */
    public @Nullable Round read(long number) throws IOException {
        try {
            return Round.decode(name(number), store.get(name(number), Round.BYTES_MAX));
        } catch (NoSuchFileException missing) {
            return null;
        }
    }

    /** Like {@link #read}, but also returns null for a corrupt round. */
    public @Nullable Round readIntact(long number) throws IOException {
        try {
            return read(number);
        } catch (CorruptFileException corrupt) {
            return null;
        }
    }

    /**
     * Returns the first intact round from a number on, or null at the end. A missing or corrupt round does no harm if
     * the logs lack nothing before the next one, as after a lost heartbeat.
     *
     * @throws GapException if the logs cannot be continued to the end of the rounds
     */
    public @Nullable Numbered next(long from, List<Round.Cursor> ends) throws IOException {
        String damage = null;
        boolean isListed = false;
        for (long number = from; ; ) {
            Round round;
            try {
                round = read(number);
            } catch (CorruptFileException corrupt) {
                damage = damage == null ? corrupt.getMessage() : damage;
                number++;
                isListed = false;
                continue;
            }
            if (round != null) {
                if (!round.continues(ends)) {
                    throw new GapException(damage == null ? name(number) + " follows a missing round" : damage);
                }
                return new Numbered(number, round);
            }
            long later = first(number);
            if (later == NONE && damage != null) {
                throw new GapException(damage);
            } else if (later == NONE) {
                return null;
            } else if (later == number && isListed) {
                throw new IOException(store.location() + " lists " + name(number) + ", but does not return it");
            } else if (later != number && damage == null) {
                damage = name(number) + " is missing";
            }
            number = later;
            isListed = true;
        }
    }

    /** Returns the last intact round up to a number, or null. */
    @Nullable
    Numbered lastIntact(long numberMax) throws IOException {
        Round round = numberMax < 0 ? null : readIntact(numberMax);
        return round == null ? search(numberMax - 1, any -> true) : new Numbered(numberMax, round);
    }

    /** Returns the last round that continues the logs, or null. */
    public @Nullable Numbered lastContinuing(List<Round.Cursor> ends) throws IOException {
        return search(last(0), round -> round.continues(ends));
    }

    /** @param isEarly true for the rounds up to the wanted one, and false for the later ones */
    private @Nullable Numbered search(long numberMax, Predicate<Round> isEarly) throws IOException {
        Numbered found = null;
        for (long low = numberMax < 0 ? NONE : first(0), high = numberMax; low != NONE && low <= high; ) {
            long middle = (low + high) >>> 1;
            long number = middle;
            Round round = readIntact(number);
            while (round == null && (number = first(number + 1)) != NONE && number <= high) {
                round = readIntact(number);
            }
            if (round != null && isEarly.test(round)) {
                found = new Numbered(number, round);
                low = number + 1;
            } else {
                high = middle - 1;
            }
        }
        return found;
    }

    /**
     * Asks the site to check the rounds from this number on, by the empty file {@code gap-HISTORY.NUMBER}. The site
     * lists only their names by itself.
     */
    public void reportGap(long number) {
        try {
            var _ = store.create(gapPrefix() + digits(number), new byte[0]);
        } catch (IOException readOnly) {
            // The caller reports the gap to the operator too.
        }
    }

    private String gapPrefix() {
        return GAP_PREFIX + history + ".";
    }

    List<Long> reportedGaps() throws IOException {
        return numbersIn(store.namesAfter(gapPrefix(), "", PAGE_NAMES), gapPrefix());
    }

    void deleteReportedGaps(List<Long> numbers) throws IOException {
        if (!numbers.isEmpty()) {
            store.delete(
                    numbers.stream().map(number -> gapPrefix() + digits(number)).toList());
        }
    }

    /**
     * Deletes the rounds that a backup has replaced, oldest first. The last one stays, because it numbers the next.
     *
     * @param backup null to delete all
     */
    void deleteBefore(@Nullable BackupManifest backup) throws IOException {
        Numbered kept = backup == null ? null : lastContinuing(backup.cuts());
        long end = backup == null ? Long.MAX_VALUE : kept == null ? 0 : kept.number;
        store.delete(numbers(0, Integer.MAX_VALUE).stream()
                .filter(number -> number < end)
                .map(this::name)
                .toList());
    }
}
