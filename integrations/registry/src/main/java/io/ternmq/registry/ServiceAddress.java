package io.ternmq.registry;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A registry and a name in it.
 *
 * @param servers HOST:PORT of each registry server, in failover order
 * @param service the name of a service, or of a key with settings
 * @param options Nacos' namespace and group
 */
public record ServiceAddress(RegistryKind kind, List<String> servers, String service, Map<String, String> options) {

    public static final String DEFAULT_SERVICE = "ternmq";
    public static final String DEFAULT_KEY = "ternmq.properties";

    static final String NAMESPACE = "namespace";
    static final String GROUP = "group";

    private static final Pattern FORM =
            Pattern.compile("([a-zA-Z]+)://([^/?#@\\s]+)(?:/([\\w./-]{0,255}))?(?:\\?(.{1,300}))?");
    private static final Pattern SERVER = Pattern.compile("([\\w.-]+|\\[[0-9a-fA-F:.]+])(?::(\\d{1,5}))?");
    private static final Pattern OPTION = Pattern.compile("(" + NAMESPACE + "|" + GROUP + ")=([\\w.:-]{1,128})");
    /** Consul's service names are DNS labels. */
    private static final String LABEL = "[\\w-]{1,127}";

    private static final String SEGMENT = "[\\w-][\\w.-]*";
    private static final String PATH = SEGMENT + "(/" + SEGMENT + ")*";
    private static final int PORT_MAX = 65_535;
    private static final int SERVERS_MAX = 16;

    public ServiceAddress {
        servers = List.copyOf(servers);
        options = Collections.unmodifiableMap(new TreeMap<>(options));
    }

    /**
     * Parses {@code consul://HOST:PORT[,HOST:PORT…][/SERVICE]}. Ports are optional. In ZooKeeper the service may be a
     * path, and Nacos takes {@code ?namespace=ID&group=NAME}.
     */
    public static ServiceAddress parse(String text) {
        return parse(text, false);
    }

    /** Like {@link #parse}, but for the address of a key. The key may be a path, except in Nacos. */
    public static ServiceAddress parseKey(String text) {
        return parse(text, true);
    }

    private static ServiceAddress parse(String text, boolean isKey) {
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
        String name = form.group(3);
        if (name == null || name.isEmpty()) {
            name = isKey ? DEFAULT_KEY : DEFAULT_SERVICE;
        }
        String valid = switch (kind) {
            case CONSUL, ETCD -> isKey ? PATH : LABEL;
            case ZOOKEEPER -> PATH;
            case NACOS -> SEGMENT;
        };
        if (!name.matches(valid)) {
            throw malformed(text);
        }
        Map<String, String> options = new TreeMap<>();
        for (String part : form.group(4) == null ? new String[0] : form.group(4).split("&", -1)) {
            Matcher option = OPTION.matcher(part);
            if (kind != RegistryKind.NACOS
                    || !option.matches()
                    || options.put(option.group(1), option.group(2)) != null) {
                throw malformed(text);
            }
        }
        return new ServiceAddress(kind, servers, name, options);
    }

    private static IllegalArgumentException malformed(String text) {
        return new IllegalArgumentException("'" + withoutSecrets(text) + "' (expected: " + expectation() + ")");
    }

    /** Hides the user and unknown parameters of a URL, where a password or token may have been put by mistake. */
    public static String withoutSecrets(String url) {
        return url.replaceFirst("(?s)://.*@", "://...@")
                .replaceFirst("(?s)([?&](?!" + NAMESPACE + "=|" + GROUP + "=)\\w+=).*", "$1...");
    }

    public static String expectation() {
        return Stream.of(RegistryKind.values())
                        .map(kind -> kind.scheme() + "://HOST:" + kind.port() + "/NAME")
                        .collect(Collectors.joining(" or "))
                + "?namespace=ID&group=NAME";
    }

    /**
     * Checks, without connecting, that the registry can be used with this access.
     *
     * @throws IllegalArgumentException if the credentials have the wrong form, or ZooKeeper's client is missing
     */
    public void check(RegistryAccess access) {
        kind.check(access);
    }

    @Override
    public String toString() {
        String query = options.entrySet().stream().map(Object::toString).collect(Collectors.joining("&"));
        return kind.scheme() + "://" + String.join(",", servers) + "/" + service + (query.isEmpty() ? "" : "?" + query);
    }
}
