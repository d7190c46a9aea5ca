package io.ternmq.jdbc;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/** Rejects a malformed URL before PostgreSQL's driver sees it, because the driver would log it with its password. */
final class PostgresUrl {
    static final String SCHEME = "jdbc:postgresql:";

    private static final Pattern PORT = Pattern.compile("\\d{1,5}");
    private static final int PORT_MAX = 65_535;

    private PostgresUrl() {}

    /** @throws IllegalArgumentException with a message that quotes no part of the URL */
    static void check(String url) {
        String server = url.substring(SCHEME.length()).split("\\?", 2)[0];
        if (server.startsWith("/") && !server.equals("//")) {
            String[] parts = server.split("/", -1);
            if (!server.startsWith("//") || parts.length != 4) {
                throw malformed("too many or too few slashes");
            }
            for (String address : parts[2].split(",", -1)) {
                checkAddress(address);
            }
        }
        try {
            var _ = URLDecoder.decode(url, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException quotesTheUrl) {
            throw malformed("a % that is not written as %25");
        }
    }

    private static void checkAddress(String address) {
        if (address.contains("@")) {
            throw malformed("a user before the host");
        }
        int colon = address.lastIndexOf(':');
        if (colon > address.lastIndexOf(']')) {
            String port = address.substring(colon + 1);
            int number = PORT.matcher(port).matches() ? Integer.parseInt(port) : 0;
            if (number < 1 || number > PORT_MAX) {
                throw malformed("a port outside 1.." + PORT_MAX);
            }
        }
    }

    private static IllegalArgumentException malformed(String problem) {
        return new IllegalArgumentException("address: a JDBC URL with " + problem + " (expected: " + SCHEME
                + "//HOST:PORT/DATABASE?user=USER&password=PASSWORD)");
    }
}
