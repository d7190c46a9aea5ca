package io.ternmq.admin.text;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses and formats sizes: {@code 1048576}, {@code 64MiB}, {@code 64 mb}, {@code 20Gi}. A number without a unit is in
 * bytes. Each unit is 1,024 of the one before, however it is written.
 */
public final class SizeText {
    public static final String UNITS = "B, KiB, MiB, GiB, TiB";

    private static final String PREFIXES = "kmgt";
    private static final int BITS_PER_PREFIX = 10;
    private static final List<String> FORMATTED_UNITS = List.of("B", "KiB", "MiB", "GiB");
    private static final Pattern FORM = Pattern.compile("(?i)(\\d{1,18})\\h*(?:([kmgt])i?b?|b|bytes?)?");
    private static final Pattern FRACTION = Pattern.compile("\\d{0,18}[.,]\\d{1,18}\\h*[a-zA-Z]*");
    private static final Pattern PORTABLE = Pattern.compile("(?i)\\d{1,16}( ?(b|[kmgt](i?b)?))?");

    private SizeText() {}

    /** Returns the bytes, or empty if the text is invalid or overflows a long. */
    public static Optional<Long> parse(String text) {
        Matcher size = FORM.matcher(text.strip());
        if (!size.matches()) {
            return Optional.empty();
        }
        long number = Long.parseLong(size.group(1));
        String prefix = size.group(2);
        int shift = prefix == null ? 0 : BITS_PER_PREFIX * (1 + PREFIXES.indexOf(prefix.toLowerCase(Locale.ROOT)));
        return number > Long.MAX_VALUE >> shift ? Optional.empty() : Optional.of(number << shift);
    }

    /** Like {@link DurationText#cause}. */
    public static String cause(String text) {
        return FRACTION.matcher(text.strip()).matches() ? "; write a whole number, as in 1536MiB" : "";
    }

    /** Like {@link DurationText#portable}. */
    public static String portable(String text) {
        return PORTABLE.matcher(text).matches()
                ? text
                : parse(text).map(SizeText::format).orElse(text);
    }

    /** Formats bytes in the largest unit that divides them evenly, up to GiB. */
    public static String format(long bytes) {
        int unit = bytes == 0
                ? 0
                : Math.min(Long.numberOfTrailingZeros(bytes) / BITS_PER_PREFIX, FORMATTED_UNITS.size() - 1);
        return (bytes >> (unit * BITS_PER_PREFIX)) + FORMATTED_UNITS.get(unit);
    }
}
