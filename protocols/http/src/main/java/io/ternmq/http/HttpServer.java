package io.ternmq.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelPipeline;
import io.ternmq.http.api.AdminCallResource;
import io.ternmq.http.api.AlertResource;
import io.ternmq.http.api.AuditResource;
import io.ternmq.http.api.BackupResource;
import io.ternmq.http.api.ClusterResource;
import io.ternmq.http.api.CompatibilityRoutes;
import io.ternmq.http.api.DeadLetterResource;
import io.ternmq.http.api.DefinitionResource;
import io.ternmq.http.api.EventResource;
import io.ternmq.http.api.GroupResource;
import io.ternmq.http.api.HealthResource;
import io.ternmq.http.api.HistoryResource;
import io.ternmq.http.api.HostResource;
import io.ternmq.http.api.KafkaTransactionResource;
import io.ternmq.http.api.KeyValueResource;
import io.ternmq.http.api.LoginResource;
import io.ternmq.http.api.MemberResource;
import io.ternmq.http.api.MessageResource;
import io.ternmq.http.api.MqttResource;
import io.ternmq.http.api.PendingMessageResource;
import io.ternmq.http.api.PlanResource;
import io.ternmq.http.api.ProviderLoginResource;
import io.ternmq.http.api.ScheduleResource;
import io.ternmq.http.api.SearchResource;
import io.ternmq.http.api.ServerResource;
import io.ternmq.http.api.SettingResource;
import io.ternmq.http.api.TopicResource;
import io.ternmq.http.api.TraceResource;
import io.ternmq.http.api.UserResource;
import io.ternmq.http.auth.CrossSiteFilter;
import io.ternmq.http.auth.ForwardedRequests;
import io.ternmq.http.auth.HttpAuthenticator;
import io.ternmq.http.auth.ServerToken;
import io.ternmq.http.auth.SessionCookies;
import io.ternmq.http.call.AdminRequests;
import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.HttpCallers;
import io.ternmq.http.call.HttpMemory;
import io.ternmq.http.call.Json;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.Problem;
import io.ternmq.http.call.RequiredRole;
import io.ternmq.http.messaging.FastPathContext;
import io.ternmq.http.messaging.FastPathHandler;
import io.ternmq.http.messaging.FencedOperations;
import io.ternmq.http.messaging.NodeMessaging;
import io.ternmq.http.messaging.ReceiveResource;
import io.ternmq.http.messaging.SendResource;
import io.ternmq.http.metrics.Metrics;
import io.ternmq.http.openapi.OpenApi;
import io.ternmq.http.page.PageRoute;
import io.ternmq.http.websocket.MqttWebSockets;
import io.ternmq.node.admin.AdminCaller;
import io.ternmq.protocol.access.IdentityProvider;
import io.ternmq.protocol.limit.RateLimitedLog;
import io.ternmq.protocol.net.CannotListenException;
import io.ternmq.protocol.net.ConnectionLimit;
import io.ternmq.protocol.net.EventLoops;
import io.ternmq.protocol.net.UnreadResponses;
import io.ternmq.tls.TlsDetector;
import io.ternmq.tls.TlsInitializer;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.impl.HttpServerConnection;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.net.SocketAddress;
import io.vertx.ext.web.Router;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves HTTP on the configured ports, with one event loop for every four cores. */
public final class HttpServer implements AutoCloseable {
    /** File name in the data directory. */
    static final String TOKEN_FILE = "http-token";

    private static final Logger LOG = LoggerFactory.getLogger(HttpServer.class);
    private static final int LOOPS =
            Math.max(1, Math.min(8, Runtime.getRuntime().availableProcessors() / 4));
    private static final long BIND_S_MAX = 10;
    private static final long DRAIN_S_MAX = 1;
    /**
     * The close timeout in seconds. It is long because class loading can block an event loop on a busy machine, and a
     * timeout leaves the ports bound.
     */
    private static final long CLOSE_S_MAX = 60;

    private static final long BLOCKED_CHECK_MS = 60_000;
    /** Heap used by an idle connection and its pipeline. */
    private static final int CONNECTION_BYTES = 8 * 1024;

    private static final int IDLE_S_MAX = 120;
    private static final long STALL_TIMEOUT_MS = 30_000;
    private static final int HEADER_BYTES_MAX = 16 * 1024;
    private static final int URL_CHARS_MAX = 16 * 1024;

    private final Vertx vertx;
    private final HttpBackend backend;
    private final HttpGate gate;
    private final TlsDetector tls;
    private final String host;
    private final Handler<HttpServerRequest> requests;
    private final List<io.vertx.core.http.HttpServer> listeners = new CopyOnWriteArrayList<>();
    private final Set<Channel> connections = ConcurrentHashMap.newKeySet();

    private final HttpCallers httpCallers;
    private final HttpMemory memory;
    private final ConnectionLimit connectionLimit;
    private final UnreadResponses.Settings readers;
    private final List<Integer> ports = new ArrayList<>();
    /** Null until the first request. Always null for a backend without shards. */
    private volatile @Nullable FastPathContext fastPathContext;

    /**
     * The operations that the OpenAPI document describes. In a multi-shard cluster, these operations have additional
     * parameters.
     */
    private volatile List<Operation> documentedOperations = List.of();

    private HttpServer(
            VertxOptions options,
            HttpSettings settings,
            HttpBackend backend,
            HttpGate gate,
            LongSupplier stallTimeoutMs,
            @Nullable MqttWebSockets mqtt) {
        // With access=off the file is written anyway, because scripts that read it would otherwise fail.
        ServerToken stored = token(settings);
        ServerToken serverToken = backend.authentication().isOff() ? null : stored;
        if (serverToken != null) {
            backend.authentication()
                    .registerSetupToken(Objects.requireNonNullElse(
                            serverToken.createdAt(), settings.identity().started()));
        }
        RateLimitedLog warnings = new RateLimitedLog(LOG, backend.time());
        this.tls = new TlsDetector(
                settings.tls(),
                List.of("h2", "http/1.1"),
                backend.time()::time,
                TlsInitializer.OWN_THREAD,
                line -> warnings.warn("plain text", line));
        this.vertx = Vertx.builder()
                .with(options)
                .withTransport(
                        new FirstHandlerTransport(gate, settings.proxyProtocol(), this::tryAccept, this::firstHandler))
                .build();
        this.backend = backend;
        this.gate = gate;
        this.connectionLimit = new ConnectionLimit(backend.memory(), () -> Integer.MAX_VALUE, CONNECTION_BYTES);
        this.readers = new UnreadResponses.Settings(backend.memory(), stallTimeoutMs);
        this.httpCallers = new HttpCallers(backend.memory());
        this.memory = new HttpMemory(backend.memory());
        this.host = settings.host();
        Handler<HttpServerRequest> router = new LazyRequestHandler(
                () -> router(settings, serverToken), () -> backend.messaging().shardCount());
        this.requests = request -> {
            if (!gate.isOpen()) {
                LeaderlessHttp.respond(request, gate.isCatchingUp(), gate.problems());
                return;
            }
            Problem forwarded = serverToken == null ? ForwardedRequests.check(request, backend.authentication()) : null;
            if (forwarded != null) {
                Json.respond(request, forwarded.status(), Problem.MEDIA_TYPE, forwarded);
            } else if (mqtt != null && MqttWebSockets.PATH.equals(request.path())) {
                mqtt.handle(request);
            } else {
                router.handle(request);
            }
        };
    }

    /** @throws CannotListenException if a port is in use and fallback is disabled, or the address is not local */
    public static HttpServer start(HttpSettings settings, HttpBackend backend, HttpGate gate) {
        return start(settings, backend, gate, () -> STALL_TIMEOUT_MS, null);
    }

    /** @param mqtt null if MQTT is not served */
    public static HttpServer start(
            HttpSettings settings,
            HttpBackend backend,
            HttpGate gate,
            LongSupplier stallTimeoutMs,
            @Nullable MqttWebSockets mqtt) {
        VertxOptions options = new VertxOptions()
                .setEventLoopPoolSize(LOOPS)
                .setWorkerPoolSize(1)
                .setInternalBlockingPoolSize(1)
                .setMaxEventLoopExecuteTimeUnit(TimeUnit.MILLISECONDS)
                .setMaxEventLoopExecuteTime(BLOCKED_CHECK_MS) // generous, because the first request loads many classes
                .setBlockedThreadCheckInterval(BLOCKED_CHECK_MS); // the default of 1 s would keep waking an idle server
        HttpServer server = new HttpServer(options, settings, backend, gate, stallTimeoutMs, mqtt);
        try {
            settings.ports().forEach(port -> server.ports.add(server.listen(settings, port)));
            return server;
        } catch (RuntimeException failure) {
            server.close();
            throw failure;
        }
    }

    private Router router(HttpSettings settings, @Nullable ServerToken serverToken) {
        SessionCookies sessionCookies = new SessionCookies(
                serverToken,
                backend.sessionSecret(),
                settings.sessionTime(),
                backend.time()::time,
                backend.authentication());
        CrossSiteFilter crossSiteFilter = new CrossSiteFilter(settings.hostNames());
        HttpAuthenticator httpAuthenticator =
                new HttpAuthenticator(serverToken, sessionCookies, backend.authentication());
        List<Operation> operations = operations(settings);
        operations.addAll(new LoginResource(
                        sessionCookies,
                        httpAuthenticator,
                        serverToken,
                        backend.authentication(),
                        backend.admin().as(AdminCaller.OWNER).capabilities())
                .operations());
        IdentityProvider.ProviderSignIn provider = backend.authentication().signIn();
        if (provider != null) {
            operations.addAll(
                    new ProviderLoginResource(provider, backend.authentication(), sessionCookies).operations());
        }

        documentedOperations = operations;

        if (backend.messaging() instanceof NodeMessaging node) {
            fastPathContext = new FastPathContext(
                    node.shards(), crossSiteFilter, httpAuthenticator, httpCallers, backend.clock(), memory);
        }
        return new HttpRoutes(
                        new HttpRoutes.Access(crossSiteFilter, httpAuthenticator, settings.proxies()),
                        new AdminRequests(
                                backend.admin(),
                                backend.time()::time,
                                backend.memory().limits()),
                        httpCallers,
                        PageRoute.ofClassPath(),
                        memory)
                .router(vertx, operations);
    }

    /** Routes are matched in this order, so the most frequently called ones come first. */
    private List<Operation> operations(HttpSettings settings) {
        List<String> shards = backend.admin().as(AdminCaller.OWNER).shards();
        List<Operation> all = new ArrayList<>();
        SendResource sends = new SendResource(backend.messaging(), backend.clock());
        all.addAll(sends.operations());
        all.addAll(new ReceiveResource(backend.messaging()).operations());
        all.replaceAll(operation -> FencedOperations.guard(operation.perShard(), backend.messaging()));
        all.addAll(new HealthResource(() -> backend.admin().isReady() && !gate.isCatchingUp()).operations());
        all.addAll(new HostResource(settings.dataDirectory()).operations());
        all.addAll(new ServerResource(new Metrics(settings.identity().cluster(), shards), settings.identity())
                .operations());
        all.addAll(SettingResource.operations(settings.settings()));
        all.addAll(new CompatibilityRoutes(settings.identity(), sends).operations());
        Stream.of(
                        new EventResource(backend.memory().limits()).operations(),
                        HistoryResource.operations(),
                        TopicResource.operations(),
                        TraceResource.operations(),
                        MessageResource.operations(),
                        SearchResource.operations(),
                        AuditResource.operations(),
                        GroupResource.operations(),
                        PlanResource.operations(),
                        MemberResource.operations(),
                        DeadLetterResource.operations(),
                        PendingMessageResource.operations(backend.clock()))
                .flatMap(List::stream)
                .forEach(operation -> all.add(operation.perShard()));
        Stream.of(
                        DefinitionResource.operations(),
                        KeyValueResource.operations(),
                        MqttResource.operations(),
                        KafkaTransactionResource.operations(),
                        AdminCallResource.operations(),
                        UserResource.operations(),
                        ClusterResource.operations(backend.messaging()::shardCount),
                        BackupResource.operations(),
                        ScheduleResource.operations(),
                        AlertResource.operations())
                .forEach(all::addAll);
        if (shards.size() > 1) {
            all.replaceAll(Operation::withShards);
        }
        all.add(Operation.get(HttpCall.BASE + "/openapi.json", "Returns the OpenAPI 3.1 description of this API.")
                .requires(RequiredRole.LOGIN)
                .responds(
                        Object.class,
                        call -> call.json(OpenApi.document(settings.identity().version(), documentedOperations))));
        return all;
    }

    private int listen(HttpSettings settings, int port) {
        try {
            return bind(port);
        } catch (CannotListenException portInUse) {
            if (!settings.portFallback()) {
                throw portInUse;
            }
            return bind(0);
        }
    }

    /**
     * Serves one more port, and returns it.
     *
     * @throws CannotListenException if it is in use
     */
    public int bind(int port) {
        SocketAddress address = port == 0
                ? SocketAddress.sharedRandomPort(listeners.size() + 1, host)
                : SocketAddress.inetSocketAddress(port, host);
        int bound = 0;
        for (int i = 0; i < LOOPS; i++) {
            ContextInternal context = ((VertxInternal) vertx).createEventLoopContext();
            EventLoops.sleepLonger(context.nettyEventLoop());
            EventLoops.sleepLonger(((VertxInternal) vertx).acceptorEventLoopGroup());
            bound = bind(port, address, context);
        }
        return bound;
    }

    /** Vert.x spreads a port's connections over the event loops that listen on it. */
    private int bind(int port, SocketAddress address, ContextInternal loop) {
        HttpServerOptions options = new HttpServerOptions()
                .setIdleTimeout(IDLE_S_MAX)
                .setMaxHeaderSize(HEADER_BYTES_MAX)
                .setMaxInitialLineLength(URL_CHARS_MAX)
                .setCompressionSupported(true)
                .setInitialSettings(new Http2Settings().setMaxHeaderListSize(HEADER_BYTES_MAX))
                .setPerFrameWebSocketCompressionSupported(false) // Vert.x's WebSocket support is not used
                .setPerMessageWebSocketCompressionSupported(false)
                .setTcpNoDelay(true);
        Promise<io.vertx.core.http.HttpServer> listening = Promise.promise();
        loop.runOnContext(none -> vertx.createHttpServer(options)
                .connectionHandler(this::onConnected)
                .requestHandler(requests)
                .listen(address)
                .onComplete(listening));
        var bound = listening.future().toCompletionStage().toCompletableFuture();
        try {
            var listener = bound.get(BIND_S_MAX, TimeUnit.SECONDS);
            listeners.add(listener);
            return listener.actualPort();
        } catch (ExecutionException e) {
            throw new CannotListenException(host, port, Objects.requireNonNullElse(e.getCause(), e));
        } catch (TimeoutException e) {
            throw new CannotListenException(host, port, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CannotListenException(host, port, e);
        }
    }

    private boolean tryAccept(Channel connection) {
        if (!connectionLimit.admit(connection)) {
            return false;
        }
        connections.add(connection);
        connection.closeFuture().addListener(closed -> connections.remove(connection));
        return true;
    }

    /** Selects TLS or plain text from the client's first byte. Vert.x then detects the HTTP version. */
    private ChannelHandler firstHandler(Channel connection) {
        boolean isLoopback = connection.remoteAddress() instanceof InetSocketAddress remote
                && remote.getAddress().isLoopbackAddress();
        return tls.newHandler(isLoopback, secure -> connectionLimit.charge(secure, TlsDetector.CONNECTION_BYTES));
    }

    private void onConnected(HttpConnection connection) {
        ChannelPipeline pipeline =
                ((HttpServerConnection) connection).channelHandlerContext().pipeline();
        if (UnreadResponses.of(pipeline.channel()) == null) { // an upgrade to HTTP/2 connects a second time
            var _ = UnreadResponses.watch(pipeline.channel(), readers);
        }
        IdleTimeout.replaceIn(pipeline);
        FastPathHandler.addTo(pipeline, () -> fastPathContext);
    }

    private static boolean isRemotelyReachable(String host) {
        try {
            return !InetAddress.getByName(host).isLoopbackAddress();
        } catch (IOException e) {
            return true;
        }
    }

    private static @Nullable ServerToken token(HttpSettings settings) {
        if (settings.token() != null) {
            return ServerToken.of(settings.token());
        }
        try {
            return settings.isProxied() || isRemotelyReachable(settings.host())
                    ? ServerToken.loadOrCreate(settings.dataDirectory().resolve(TOKEN_FILE))
                    : null;
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot read or create the HTTP token for remote access", e);
        }
    }

    /** Returns the bound ports, in the order of the settings. */
    public List<Integer> ports() {
        return List.copyOf(ports);
    }

    /**
     * Closes the connections that this node serves, so that their clients reconnect. Connections proxied to another
     * node stay open. Does not block.
     */
    public void disconnectClients() {
        for (Channel connection : connections) {
            if (connection.isRegistered()) {
                var _ = connection.close();
            }
        }
    }

    /** Stops accepting connections, and gives requests in progress a second to finish. */
    public void drain() {
        var drained = io.vertx.core.Future.join(listeners.stream()
                .map(listener -> listener.shutdown(DRAIN_S_MAX, TimeUnit.SECONDS))
                .toList());
        var _ = drained.toCompletionStage()
                .toCompletableFuture()
                .orTimeout(CLOSE_S_MAX, TimeUnit.SECONDS)
                .handle((done, failure) -> true) // failures are ignored: close() follows anyway
                .join();
    }

    /** Stops accepting connections, then closes all open ones. */
    @Override
    public void close() {
        try {
            vertx.close().toCompletionStage().toCompletableFuture().get(CLOSE_S_MAX, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            // Do not throw: the caller must still close the remaining components.
            LOG.warn(
                    "HTTP server did not close within {} s; its ports may stay bound until this process exits",
                    CLOSE_S_MAX,
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
