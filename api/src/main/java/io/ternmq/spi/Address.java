package io.ternmq.spi;

import java.util.Locale;

/**
 * A parsed TernMQ address.
 *
 * @param scheme the lower-case scheme, which selects the engine
 * @param rest the engine-specific part after the colon
 */
public record Address(String scheme, String rest) {

    /**
     * Parses an address.
     *
     * @param text an address such as {@code file:./data}
     * @return the parsed address
     * @throws IllegalArgumentException if it has no scheme
     */
    public static Address parse(String text) {
        int colon = text.indexOf(':');
        if (colon <= 0) {
            throw new IllegalArgumentException(
                    "address: '" + text + "' (expected: a scheme, a colon and a location, such as file:./data, mem: or "
                            + "tern://localhost:9876)");
        }
        return new Address(text.substring(0, colon).toLowerCase(Locale.ROOT), text.substring(colon + 1));
    }

    @Override
    public String toString() {
        return scheme + ':' + rest;
    }
}
