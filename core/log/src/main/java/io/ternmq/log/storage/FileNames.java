package io.ternmq.log.storage;

/** Locale-independent formatting for file names; {@link String#format} would use localised digits. */
public final class FileNames {

    private FileNames() {}

    /** Pads a non-negative number with leading zeros, so that names sort numerically. */
    public static String padded(long number, int digits) {
        String text = Long.toString(number);
        return "0".repeat(Math.max(0, digits - text.length())) + text;
    }
}
