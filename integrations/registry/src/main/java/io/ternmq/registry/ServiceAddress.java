package io.ternmq.registry;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A registry and a service name in it.
 *
 * @param servers HOST:PORT of each registry server, in failover order
 */
public record ServiceAddress(RegistryKind kind, List<String> servers, String service) {

    public static final String DEFAULT_SERVICE = "ternmq";

    private static final Pattern FORM = Pattern.compile("([a-zA-Z]+)://([^/?#@\\s]+)(?:/([\\w-]{1,127})?)?");
    private static final Pattern SERVER = Pattern.compile("([\\w.-]+|\\[[0-9a-fA-F:.]+])(?::(\\d{1,5}))?");
    private static final int PORT_MAX = 65_535;
    private static final int SERVERS_MAX = 16;

    public ServiceAddress {
        servers = List.copyOf(servers);
    }

    public static Set<String> schemes() {
        return Stream.of(RegistryKind.values()).map(RegistryKind::scheme).collect(Collectors.toUnmodifiableSet());
    }

    /**
     * Parses {@code consul://HOST:PORT[,HOST:PORT…][/SERVICE]}. Ports are optional.
     *
     * @throws IllegalArgumentException if the text is malformed
     */
    public static ServiceAddress parse(String text) {
        Matcher form = FORM.matcher(text);
        if (!form.matches()) {
            throw malformed(text);
        }
        RegistryKind kind =
                RegistryKind.of(form.group(1).toLowerCase(Locale.ROOT)).orElseThrow(() -> malformed(text));
        List<String> servers = new ArrayList<>();
        for (String part : form.group(2).split(",", -1)) {
            Matcher server = SERVER.matcher(part);
            if (!server.matches() || servers.size() == SERVERS_MAX) {
                throw malformed(text);
            }
            int port = server.group(2) == null ? kind.port() : Integer.parseInt(server.group(2));
            if (port < 1 || port > PORT_MAX) {
                throw malformed(text);
            }
            servers.add(server.group(1) + ":" + port);
        }
        return new ServiceAddress(kind, servers, form.group(3) == null ? DEFAULT_SERVICE : form.group(3));
    }

    private static IllegalArgumentException malformed(String text) {
        return new IllegalArgumentException("'" + text + "' (expected: " + expectation() + ")");
    }

    /** Returns a short description of the address format. */
    public static String expectation() {
        return Stream.of(RegistryKind.values())
                .map(kind -> kind.scheme() + "://HOST:" + kind.port())
                .collect(Collectors.joining(" or "));
    }

    @Override
    public String toString() {
        return kind.scheme() + "://" + String.join(",", servers) + "/" + service;
    }
}
