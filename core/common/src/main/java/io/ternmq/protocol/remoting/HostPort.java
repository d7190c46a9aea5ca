package io.ternmq.protocol.remoting;

import java.util.Optional;

/**
 * A server address.
 *
 * @param host host name or IP address; an IPv6 address has no brackets
 * @param port 1 to 65535
 */
public record HostPort(String host, int port) {

    private static final int PORT_MAX = 65_535;

    /** Parses {@code host:port}, where an IPv6 address may be in brackets. Returns empty if the text is malformed. */
    public static Optional<HostPort> parse(String text) {
        int colon = text.lastIndexOf(':');
        if (colon <= 0) {
            return Optional.empty();
        }
        String host = text.substring(0, colon);
        if (host.startsWith("[") && host.endsWith("]")) {
            host = host.substring(1, host.length() - 1);
        }
        try {
            int port = Integer.parseInt(text.substring(colon + 1));
            boolean usable = port > 0 && port <= PORT_MAX && !host.isBlank();
            return usable ? Optional.of(new HostPort(host, port)) : Optional.empty();
        } catch (NumberFormatException noPort) {
            return Optional.empty();
        }
    }

    @Override
    public String toString() {
        return host.indexOf(':') < 0 ? host + ":" + port : "[" + host + "]:" + port;
    }
}
