package io.ternmq.http.websocket;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.EventLoop;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.timeout.IdleStateHandler;
import io.ternmq.http.auth.CrossSiteFilter;
import io.ternmq.http.auth.TrustedProxies;
import io.ternmq.http.call.Json;
import io.ternmq.http.call.Problem;
import io.ternmq.http.call.RequestOrigin;
import io.ternmq.http.messaging.FastPathHandler;
import io.ternmq.node.CallerLoop;
import io.ternmq.node.Node;
import io.ternmq.node.gateway.Tunnel;
import io.ternmq.node.gateway.Tunnels;
import io.ternmq.protocol.limit.RateLimitedLog;
import io.ternmq.protocol.mqtt.TopicName;
import io.ternmq.protocol.request.ErrorCode;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.impl.HttpServerConnection;
import io.vertx.core.internal.net.NetSocketInternal;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.cert.CertificateEncodingException;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts MQTT over WebSocket. Browsers let any page open a WebSocket to any server, so only pages of trusted origins
 * may connect without a password, and cookies are ignored. Thread-safe.
 */
public final class MqttWebSockets {
    public static final String PATH = "/mqtt";

    private static final Logger LOG = LoggerFactory.getLogger(MqttWebSockets.class);
    private static final List<String> PROTOCOLS = List.of("mqtt", "mqttv3.1");
    private static final String VERSION = "13";

    /** Fixed by RFC 6455. */
    private static final String ACCEPT_SUFFIX = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";

    private final Node node;
    private final CrossSiteFilter crossSite;
    private final TrustedProxies proxies;
    private final Set<String> origins;
    private final RateLimitedLog warnings;
    private final Map<EventLoop, CallerLoop> loops = new ConcurrentHashMap<>();

    /** @param origins the trusted origins besides the server's own, in lower case; {@code *} for all */
    public MqttWebSockets(Node node, Set<String> hostNames, TrustedProxies proxies, Set<String> origins) {
        this.node = node;
        this.crossSite = new CrossSiteFilter(hostNames);
        this.proxies = proxies;
        this.origins = Set.copyOf(origins);
        this.warnings = new RateLimitedLog(LOG, node::timeMs);
    }

    /** Handles a request for {@link #PATH}, on its event loop. */
    public void handle(HttpServerRequest request) {
        RequestOrigin from = proxies.originOf(request);
        String protocol = tokens(request, "Sec-WebSocket-Protocol")
                .filter(PROTOCOLS::contains)
                .findFirst()
                .orElse("");
        String key = String.valueOf(request.getHeader("Sec-WebSocket-Key"));
        if (!isHandshake(request) || !key.matches("[A-Za-z0-9+/]{22}==")) {
            request.response().putHeader("Sec-WebSocket-Version", VERSION);
            String detail = "request: no WebSocket handshake (expected: one of version 13 over HTTP/1.1; a reverse"
                    + " proxy must forward Upgrade and Connection)";
            reject(request, from, Problem.of(426, "invalid", "Invalid request", detail));
            return;
        }
        if (protocol.isEmpty()) {
            String offered = String.join(",", request.headers().getAll("Sec-WebSocket-Protocol"));
            reject(request, from, Problem.invalidValue("Sec-WebSocket-Protocol", offered, "mqtt"));
            return;
        }
        Channel channel = ((HttpServerConnection) request.connection())
                .channelHandlerContext()
                .channel();
        Problem foreign = checkOrigin(request, from);
        // Ignore a proxy's certificate, because it does not identify the client behind the proxy.
        byte[] certificate = proxies.isFromProxy(request) ? new byte[0] : certificate(channel);
        var tunnel = new Tunnel(
                node,
                loops.computeIfAbsent(channel.eventLoop(), loop -> new CallerLoop(loop, () -> {})),
                new Tunnels.Peer(from.address(), certificate, foreign != null));
        tunnel.open(
                () -> upgrade(request, from, tunnel, key, protocol),
                rejection -> reject(
                        request,
                        from,
                        foreign != null && rejection.errorCode() == ErrorCode.NOT_PERMITTED
                                ? foreign
                                : Problem.of(rejection)));
    }

    private static boolean isHandshake(HttpServerRequest request) {
        return request.method().equals(HttpMethod.GET)
                && request.version() == HttpVersion.HTTP_1_1
                && "websocket".equalsIgnoreCase(request.getHeader("Upgrade"))
                && tokens(request, "Connection").anyMatch("upgrade"::equalsIgnoreCase)
                && VERSION.equals(request.getHeader("Sec-WebSocket-Version"));
    }

    private static Stream<String> tokens(HttpServerRequest request, String header) {
        return request.headers().getAll(header).stream()
                .flatMap(list -> Stream.of(list.split(",")))
                .map(String::strip);
    }

    /**
     * Returns a rejection if the client is a web page of an untrusted origin, or else null. Browsers always send the
     * Origin header, so a client without it is allowed.
     */
    private @Nullable Problem checkOrigin(HttpServerRequest request, RequestOrigin from) {
        String origin = request.getHeader("Origin");
        if (origin == null
                || origins.contains("*")
                || origins.contains(origin.toLowerCase(Locale.ROOT))
                || crossSite.check(request, from) == null) {
            return null;
        }
        String host = request.getHeader("Host");
        if (host != null && !crossSite.allowsHost(host)) {
            // Some devices, such as those with Paho for C, send the address that they have dialed as their origin.
            return crossSite.check(request, from);
        }
        String detail = "Origin: " + origin
                + " (expected: this server's origin or one in mqtt.websocket-origins, since the server has no users)";
        return Problem.of(403, "foreign-page", "Cross-site request rejected", detail);
    }

    private static byte[] certificate(Channel channel) {
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        try {
            return tls == null
                    ? new byte[0]
                    : tls.engine().getSession().getPeerCertificates()[0].getEncoded();
        } catch (SSLPeerUnverifiedException | CertificateEncodingException none) {
            return new byte[0];
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the listeners cannot fail
    private void upgrade(HttpServerRequest request, RequestOrigin from, Tunnel tunnel, String key, String protocol) {
        Channel channel = ((HttpServerConnection) request.connection())
                .channelHandlerContext()
                .channel();
        channel.closeFuture().addListener(closed -> tunnel.close());
        if (!channel.isActive()) {
            return;
        }
        request.response()
                .putHeader("Upgrade", "websocket")
                .putHeader("Connection", "Upgrade")
                .putHeader("Sec-WebSocket-Accept", accept(key))
                .putHeader("Sec-WebSocket-Protocol", protocol);
        request.toNetSocket().onFailure(failure -> channel.close()).onSuccess(socket -> {
            ChannelHandlerContext vertx = ((NetSocketInternal) socket).channelHandlerContext();
            ChannelPipeline pipeline = vertx.pipeline();
            // MQTT's keep alive replaces HTTP's idle timeout.
            Stream.of(IdleStateHandler.class, FastPathHandler.class)
                    .filter(type -> pipeline.get(type) != null)
                    .forEach(pipeline::remove);
            channel.config().setOption(ChannelOption.SO_KEEPALIVE, true);
            var connection = new WebSocketConnection(channel, tunnel, problem -> warn("Closed", from, problem));
            pipeline.addBefore(vertx.name(), "webSocket", connection);
            tunnel.start(connection);
        });
    }

    private static String accept(String key) {
        try {
            return Base64.getEncoder()
                    .encodeToString(MessageDigest.getInstance("SHA-1")
                            .digest((key + ACCEPT_SUFFIX).getBytes(StandardCharsets.US_ASCII)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every JDK has SHA-1", e);
        }
    }

    /** Also logs the reason, because browsers show it neither to the page nor to the developer. */
    private void reject(HttpServerRequest request, RequestOrigin from, Problem problem) {
        warn("Rejected", from, problem.detail());
        request.response().putHeader("X-Content-Type-Options", "nosniff");
        Json.respond(request, problem.status(), Problem.MEDIA_TYPE, problem);
    }

    private void warn(String verb, RequestOrigin from, String problem) {
        warnings.warn(verb, verb + " the MQTT WebSocket of " + from.address() + ": " + TopicName.printable(problem));
    }
}
