package io.ternmq.admin.common;

import java.math.BigDecimal;
import java.util.HexFormat;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A setting of fair keys, and the group attributes that store it. {@code fair.rate} applies to every key, and
 * {@code fair.rate.acme} to the key {@code acme}. Each value has its own attribute, so that two operators who change
 * different values do not overwrite each other.
 *
 * <p>In the name of an attribute, a key's spaces, control characters, percent signs, commas and equals signs are
 * percent-encoded, because a database and RocketMQ's tools separate attributes with them.
 */
public enum FairSetting {
    WEIGHT("1.." + KeyRule.WEIGHT_MAX),
    CONCURRENCY("1..1000000, or 0 for no limit"),
    RATE("0.001..1000000 messages per second, or 0 for no limit"),
    PAUSED("true or false");

    static final String PREFIX = "fair.";

    private static final int LIMIT_MAX = 1_000_000;
    private static final double RATE_MIN = 0.001;
    private static final Pattern INTEGER = Pattern.compile("[0-9]{1,7}");
    private static final Pattern DECIMAL = Pattern.compile("[0-9]{1,7}(\\.[0-9]{1,24})?");
    private static final Pattern RESERVED = Pattern.compile("[\\x00-\\x20\\x7F%,=]");
    private static final Pattern ESCAPE = Pattern.compile("%([0-7][0-9A-F])");

    private final String attribute = PREFIX + name().toLowerCase(Locale.ROOT);
    private final String expected;

    FairSetting(String expected) {
        this.expected = expected;
    }

    /** Returns the attribute that applies to every key. Only the concurrency and the rate have one. */
    public String attribute() {
        return attribute;
    }

    /** Returns the attribute that applies to one key. */
    public String attribute(String key) {
        return attribute
                + '.'
                + RESERVED.matcher(key)
                        .replaceAll(found -> '%'
                                + HexFormat.of().withUpperCase().toHexDigits((byte)
                                        found.group().charAt(0)));
    }

    /** Returns a rate as the value of an attribute. */
    public static String text(double rate) {
        return Double.isFinite(rate)
                ? BigDecimal.valueOf(rate).stripTrailingZeros().toPlainString()
                : Double.toString(rate);
    }

    /** Returns the setting that an attribute stores for a single key, or null if it is another attribute. */
    static @Nullable FairSetting ofKeyAttribute(String name) {
        for (FairSetting setting : values()) {
            if (name.startsWith(setting.attribute) && name.startsWith(".", setting.attribute.length())) {
                return setting;
            }
        }
        return null;
    }

    /** The inverse of {@link #attribute(String)}. */
    String keyIn(String name) {
        return ESCAPE.matcher(name.substring(attribute.length() + 1))
                .replaceAll(
                        found -> Matcher.quoteReplacement(Character.toString(Integer.parseInt(found.group(1), 16))));
    }

    String expected() {
        return expected;
    }

    boolean isValid(String value) {
        return switch (this) {
            case WEIGHT -> isWithin(INTEGER, value, 1, KeyRule.WEIGHT_MAX);
            case CONCURRENCY -> isWithin(INTEGER, value, 0, LIMIT_MAX);
            case RATE -> isWithin(DECIMAL, value, RATE_MIN, LIMIT_MAX) || isWithin(DECIMAL, value, 0, 0);
            case PAUSED -> value.equals("true") || value.equals("false");
        };
    }

    private static boolean isWithin(Pattern form, String value, double min, double max) {
        double number = form.matcher(value).matches() ? Double.parseDouble(value) : -1;
        return number >= min && number <= max;
    }

    /** Returns the rule with this setting changed, or the same rule if the value is missing or invalid. */
    KeyRule apply(KeyRule rule, @Nullable String value) {
        if (value == null || !isValid(value)) {
            return rule;
        }
        return new KeyRule(
                this == WEIGHT ? Integer.parseInt(value) : rule.weight(),
                this == CONCURRENCY ? Integer.parseInt(value) : rule.concurrency(),
                this == RATE ? Double.parseDouble(value) : rule.ratePerSecond(),
                this == PAUSED ? Boolean.parseBoolean(value) : rule.paused());
    }
}
