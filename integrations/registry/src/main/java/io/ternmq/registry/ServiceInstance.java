package io.ternmq.registry;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * A server's entry in a registry.
 *
 * @param host the client-facing name or address; IPv6 without brackets
 * @param isReady whether it accepts requests; discovery returns only ready servers
 * @param metadata further attributes, whose names consist of letters, digits and '-'
 */
public record ServiceInstance(String host, int port, boolean isReady, Map<String, String> metadata) {

    /**
     * The metadata key of the role: {@link #LEADER}, or another value for a server that forwards clients to the
     * leader.
     */
    public static final String ROLE = "role";

    /** The role of a server that serves clients itself. */
    public static final String LEADER = "leader";

    public ServiceInstance {
        metadata = Collections.unmodifiableMap(new TreeMap<>(metadata));
    }

    /** Returns HOST:PORT, with brackets around an IPv6 address. */
    public String address() {
        return host.indexOf(':') < 0 ? host + ":" + port : "[" + host + "]:" + port;
    }

    boolean isLeader() {
        return LEADER.equals(metadata.get(ROLE));
    }
}
