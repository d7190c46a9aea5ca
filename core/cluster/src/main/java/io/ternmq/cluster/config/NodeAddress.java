package io.ternmq.cluster.config;

import java.util.Comparator;

/**
 * The client address of a node. Inter-node traffic uses the next higher port.
 *
 * @param host host name or IP address
 * @param port 1 to 65,535
 */
public record NodeAddress(String host, int port) {
    /** An ordering that all nodes agree on. */
    public static final Comparator<NodeAddress> ORDER =
            Comparator.comparing(NodeAddress::host).thenComparingInt(NodeAddress::port);

    private static final int PORT_MAX = 65_535;

    public NodeAddress {
        if (host.isEmpty() || port < 1 || port > PORT_MAX) {
            throw new IllegalArgumentException(
                    host + ":" + port + " (expected: HOST:PORT, with a port of 1 to " + PORT_MAX + ")");
        }
    }

    /**
     * Parses {@code HOST:PORT}; an IPv6 address must be in brackets.
     *
     * @throws IllegalArgumentException if the text is not a valid address
     */
    public static NodeAddress parse(String text) {
        int colon = text.lastIndexOf(':');
        String host = colon < 0 ? "" : text.substring(0, colon);
        boolean isBracketed = host.startsWith("[") && host.endsWith("]");
        if (colon < 0 || !text.substring(colon + 1).matches("\\d{1,5}") || (host.contains(":") && !isBracketed)) {
            throw new IllegalArgumentException("'" + text + "' (expected: HOST:PORT)");
        }
        return new NodeAddress(
                isBracketed ? host.substring(1, host.length() - 1) : host, Integer.parseInt(text.substring(colon + 1)));
    }

    /** Returns the inter-node address for this client address. */
    public NodeAddress peerAddress() {
        return new NodeAddress(host, port + 1);
    }

    /** Returns the client address for this inter-node address. */
    public NodeAddress clientAddress() {
        return new NodeAddress(host, port - 1);
    }

    @Override
    public String toString() {
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }
}
