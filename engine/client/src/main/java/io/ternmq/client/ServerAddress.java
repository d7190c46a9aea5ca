package io.ternmq.client;

import io.ternmq.client.route.RegisteredServers;
import io.ternmq.client.route.ServerList;
import io.ternmq.protocol.remoting.HostPort;
import io.ternmq.spi.Address;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Parses {@code tern://host:port[,host:port…]} and service registry addresses such as {@code tern+consul://…}. */
public final class ServerAddress {

    public static final String SCHEME = "tern";

    /** The prefix that marks a service registry address: {@code tern+} in {@code tern+consul://host}. */
    private static final String REGISTRY = SCHEME + "+";

    private static final int PORT = 9_876;

    private ServerAddress() {}

    static Set<String> schemes() {
        return Set.of(SCHEME, REGISTRY + "consul", REGISTRY + "etcd", REGISTRY + "zookeeper", REGISTRY + "nacos");
    }

    /** Returns whether the address, including its scheme, names a service registry. */
    public static boolean isRegistry(String address) {
        return address.regionMatches(true, 0, REGISTRY, 0, REGISTRY.length());
    }

    /**
     * Parses either kind of address without connecting.
     *
     * @param registry the registry settings; must be empty for a plain address
     * @throws IllegalArgumentException if the address or the settings are invalid
     */
    public static ServerList servers(String address, Map<String, String> registry) {
        if (isRegistry(address)) {
            return RegisteredServers.of(address.substring(REGISTRY.length()), registry);
        }
        if (!registry.isEmpty()) {
            throw new IllegalArgumentException(new TreeSet<>(registry.keySet()) + " with the address '" + address
                    + "' (expected: with the address of a registry, such as tern+consul://localhost:8500)");
        }
        return ServerList.of(nameServers(address));
    }

    /**
     * Parses an address, including its scheme, into one or more name servers.
     *
     * @throws IllegalArgumentException if the address is invalid
     */
    public static List<HostPort> nameServers(String address) {
        return nameServers(Address.parse(address));
    }

    static List<HostPort> nameServers(Address address) {
        String rest = address.rest();
        if (!rest.startsWith("//")
                || rest.length() == 2
                || rest.substring(2).chars().anyMatch(ServerAddress::isIllegal)) {
            throw invalid(address);
        }
        List<HostPort> servers = new ArrayList<>();
        for (String part : rest.substring(2).split(",", -1)) {
            servers.add(HostPort.parse(withPort(part)).orElseThrow(() -> invalid(address)));
        }
        return servers;
    }

    /** Detects a path, query or credentials, and the semicolon that RocketMQ clients use as a separator. */
    private static boolean isIllegal(int character) {
        return Character.isWhitespace(character) || "/?#@;".indexOf(character) >= 0;
    }

    private static String withPort(String part) {
        boolean hasPort = !part.endsWith("]") && part.indexOf(':') >= 0;
        return hasPort ? part : part + ':' + PORT;
    }

    private static IllegalArgumentException invalid(Address address) {
        return new IllegalArgumentException("address: '" + address
                + "' (expected: tern://HOST:PORT, or several with commas between; the port is " + PORT
                + " where none is given)");
    }
}
