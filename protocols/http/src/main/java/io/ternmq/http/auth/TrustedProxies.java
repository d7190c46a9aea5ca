package io.ternmq.http.auth;

import io.netty.handler.ipfilter.IpFilterRuleType;
import io.netty.handler.ipfilter.IpSubnetFilterRule;
import io.netty.util.NetUtil;
import io.ternmq.http.call.HttpCallers;
import io.ternmq.http.call.RequestOrigin;
import io.ternmq.protocol.message.HostAddress;
import io.vertx.core.http.HttpServerRequest;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The reverse proxies whose {@code X-Forwarded-*} headers are trusted. Any other client could forge them. Immutable.
 */
public final class TrustedProxies {
    /** The header that lists the client's address, followed by those of the proxies. */
    private static final String FORWARDED_FOR = "X-Forwarded-For";

    private static final Pattern SUBNET = Pattern.compile("([^/]+)(?:/(\\d{1,3}))?");

    /** Some load balancers append the client's port. */
    private static final Pattern WITH_PORT = Pattern.compile("(\\[.*]|[\\d.]+):\\d+");

    private static final Pattern PREFIX = Pattern.compile("(/[\\w.~%/-]{0,255}?)/?");

    private final List<IpSubnetFilterRule> subnets;

    private TrustedProxies(List<IpSubnetFilterRule> subnets) {
        this.subnets = List.copyOf(subnets);
    }

    /**
     * @param text IP addresses and CIDR ranges, separated by commas; empty for none
     * @throws IllegalArgumentException if an entry is neither
     */
    public static TrustedProxies parse(String text) {
        List<IpSubnetFilterRule> subnets = new ArrayList<>();
        for (String entry : text.isBlank() ? new String[0] : text.split(",", -1)) {
            Matcher subnet = SUBNET.matcher(entry.strip());
            InetAddress ip = subnet.matches() ? NetUtil.createInetAddressFromIpAddressString(subnet.group(1)) : null;
            if (ip == null) {
                throw new IllegalArgumentException("proxy: '" + entry + "' (expected: an IP address or a CIDR range)");
            }
            int bits = subnet.group(2) == null ? ip.getAddress().length * Byte.SIZE : Integer.parseInt(subnet.group(2));
            subnets.add(new IpSubnetFilterRule(ip, bits, IpFilterRuleType.ACCEPT));
        }
        return new TrustedProxies(subnets);
    }

    public static boolean isValid(String text) {
        try {
            var _ = parse(text);
            return true;
        } catch (IllegalArgumentException invalid) {
            return false;
        }
    }

    public boolean isFromProxy(HttpServerRequest request) {
        return trusts(HttpCallers.address(request));
    }

    public RequestOrigin originOf(HttpServerRequest request) {
        HostAddress peer = HttpCallers.address(request);
        if (!trusts(peer)) {
            return new RequestOrigin(peer, request.isSSL(), null, "");
        }
        String scheme = first(request, "X-Forwarded-Proto");
        String path = first(request, "X-Forwarded-Prefix");
        Matcher prefix = PREFIX.matcher(path == null ? "" : path);
        return new RequestOrigin(
                client(peer, request.headers().getAll(FORWARDED_FOR)),
                scheme == null ? request.isSSL() : scheme.equalsIgnoreCase("https"),
                first(request, "X-Forwarded-Host"),
                prefix.matches() && !prefix.group(1).equals("/") ? prefix.group(1) : "");
    }

    /**
     * Returns the client's address, which is the last untrusted address in X-Forwarded-For. Each proxy appends the
     * address of its peer, so any entries before that address came from the client and may be forged.
     */
    HostAddress client(HostAddress trustedPeer, List<String> forwardedFor) {
        HostAddress client = trustedPeer;
        String[] hops = String.join(",", forwardedFor).split(",", -1);
        for (int i = hops.length - 1; i >= 0; i--) {
            String hop = hops[i].strip();
            Matcher withPort = WITH_PORT.matcher(hop);
            InetAddress ip = NetUtil.createInetAddressFromIpAddressString(withPort.matches() ? withPort.group(1) : hop);
            if (ip == null) {
                break;
            }
            client = HostAddress.of(ip.getAddress(), 0);
            if (!trusts(client)) {
                break;
            }
        }
        return client;
    }

    public boolean trusts(HostAddress address) {
        if (subnets.isEmpty()) {
            return false;
        }
        InetSocketAddress socket = address.toSocketAddress();
        return subnets.stream().anyMatch(subnet -> subnet.matches(socket));
    }

    private static @Nullable String first(HttpServerRequest request, String header) {
        String values = request.getHeader(header);
        return values == null ? null : values.split(",", 2)[0].strip();
    }
}
