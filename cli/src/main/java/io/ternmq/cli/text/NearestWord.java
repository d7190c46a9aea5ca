package io.ternmq.cli.text;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Suggests a correction for a misspelt word: the candidate with the smallest edit distance, if that is at most a third
 * of the word's length.
 */
public final class NearestWord {

    private NearestWord() {}

    /** Returns the closest known word (the first on a tie), or empty if none is close enough. */
    public static Optional<String> of(String word, List<String> known) {
        return known.stream()
                .min(Comparator.comparingInt(candidate -> editCount(word, candidate)))
                .filter(nearest -> 3 * editCount(word, nearest) <= word.length());
    }

    /** Computes the Levenshtein distance, one row at a time. */
    private static int editCount(String left, String right) {
        int[] previous = new int[right.length() + 1];
        for (int j = 0; j <= right.length(); j++) {
            previous[j] = j;
        }
        for (int i = 1; i <= left.length(); i++) {
            int[] row = new int[right.length() + 1];
            row[0] = i;
            for (int j = 1; j <= right.length(); j++) {
                int replaced = previous[j - 1] + (left.charAt(i - 1) == right.charAt(j - 1) ? 0 : 1);
                row[j] = Math.min(replaced, 1 + Math.min(previous[j], row[j - 1]));
            }
            previous = row;
        }
        return previous[right.length()];
    }
}
