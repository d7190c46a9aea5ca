package io.ternmq.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.ternmq.broker.core.Broker;
import io.ternmq.broker.core.CannotListenException;
import io.ternmq.broker.core.ConsumerRules;
import io.ternmq.broker.core.RateLimitedLog;
import io.ternmq.broker.receive.ConsumeService;
import io.ternmq.broker.send.ProduceOptions;
import io.ternmq.broker.send.ProduceService;
import io.ternmq.http.api.AlertResource;
import io.ternmq.http.api.AuditResource;
import io.ternmq.http.api.ClusterResource;
import io.ternmq.http.api.CompatibilityRoutes;
import io.ternmq.http.api.DeadLetterResource;
import io.ternmq.http.api.DefinitionResource;
import io.ternmq.http.api.EventResource;
import io.ternmq.http.api.GroupResource;
import io.ternmq.http.api.HealthResource;
import io.ternmq.http.api.HistoryResource;
import io.ternmq.http.api.HostResource;
import io.ternmq.http.api.KeyValueResource;
import io.ternmq.http.api.LoginResource;
import io.ternmq.http.api.MemberResource;
import io.ternmq.http.api.MessageResource;
import io.ternmq.http.api.PendingMessageResource;
import io.ternmq.http.api.ScheduleResource;
import io.ternmq.http.api.SearchResource;
import io.ternmq.http.api.ServerResource;
import io.ternmq.http.api.TopicResource;
import io.ternmq.http.api.TraceResource;
import io.ternmq.http.api.UserResource;
import io.ternmq.http.auth.CrossSiteFilter;
import io.ternmq.http.auth.HttpAuthenticator;
import io.ternmq.http.auth.ServerToken;
import io.ternmq.http.auth.SessionCookies;
import io.ternmq.http.call.AdminRequests;
import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.HttpCallers;
import io.ternmq.http.call.HttpMemory;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.ResponseSchema;
import io.ternmq.http.messaging.FastPathContext;
import io.ternmq.http.messaging.FastPathHandler;
import io.ternmq.http.messaging.HttpSendExecutor;
import io.ternmq.http.messaging.ReceiveResource;
import io.ternmq.http.messaging.SendResource;
import io.ternmq.http.messaging.SendRouter;
import io.ternmq.http.messaging.ShardSendResource;
import io.ternmq.http.metrics.Metrics;
import io.ternmq.http.openapi.OpenApi;
import io.ternmq.http.page.PageRoute;
import io.ternmq.http.shards.ClusterApi;
import io.ternmq.http.shards.ClusterShards;
import io.ternmq.http.shards.ShardToken;
import io.ternmq.node.admin.AdminCaller;
import io.ternmq.node.admin.NodeAdmin;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.shard.memory.MemoryAccount;
import io.ternmq.shard.memory.MemoryUse;
import io.ternmq.tls.TlsDetector;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.impl.HttpServerConnection;
import io.vertx.ext.web.Router;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves HTTP on the configured ports, with at most two event loops. */
public final class HttpServer implements AutoCloseable {
    /** File name in the data directory. */
    static final String TOKEN_FILE = "http-token";

    private static final Logger LOG = LoggerFactory.getLogger(HttpServer.class);
    private static final int LOOPS_MAX = 2;
    private static final long BIND_S_MAX = 10;
    /**
     * Generous, because class loading can block an event loop for a long time on a busy machine, and an abandoned
     * close leaves the ports bound.
     */
    private static final long CLOSE_S_MAX = 60;

    private static final long BLOCKED_CHECK_MS = 10_000;
    /** Heap used by an idle connection and its pipeline. */
    private static final int CONNECTION_BYTES = 8 * 1024;

    private static final int IDLE_S_MAX = 120;
    private static final int HEADER_BYTES_MAX = 16 * 1024;
    private static final int URL_CHARS_MAX = 16 * 1024;

    private final Vertx vertx;
    private final Broker broker;
    private final NodeAdmin admin;
    private final TlsDetector tls;

    private final List<Integer> ports = new ArrayList<>();
    /** Null until the first request. */
    private volatile @Nullable FastPathContext fastPathContext;

    /** The operations for the OpenAPI document; in a multi-shard cluster they have additional parameters. */
    private volatile List<Operation> documentedOperations = List.of();

    private final ShardToken pass;
    private @Nullable ClusterApi clusterApi;

    private HttpServer(VertxOptions options, HttpSettings settings, Broker broker, NodeAdmin admin) {
        RateLimitedLog warnings = new RateLimitedLog(LOG, broker::timeMs);
        this.tls = new TlsDetector(
                settings.tls(),
                List.of("h2", "http/1.1"),
                broker::timeMs,
                broker.readers()::offload,
                line -> warnings.warn("plain text", line));
        this.vertx = Vertx.builder()
                .with(options)
                .withTransport(new FirstHandlerTransport(this::tryAccept, this::firstHandler))
                .build();
        this.broker = broker;
        this.admin = admin;
        this.pass = new ShardToken(settings.identity().broker(), broker.authentication(), broker::timeMs);
    }

    /**
     * Starts the server.
     *
     *
     * @throws CannotListenException if a port is in use and fallback is disabled, or the address is not local
     */
    public static HttpServer start(HttpSettings settings, Broker broker, NodeAdmin admin) {
        VertxOptions options = new VertxOptions()
                .setEventLoopPoolSize(Math.min(LOOPS_MAX, Runtime.getRuntime().availableProcessors()))
                .setWorkerPoolSize(1)
                .setInternalBlockingPoolSize(1)
                .setMaxEventLoopExecuteTimeUnit(TimeUnit.MILLISECONDS)
                .setMaxEventLoopExecuteTime(BLOCKED_CHECK_MS) // the first request loads many classes
                .setBlockedThreadCheckInterval(BLOCKED_CHECK_MS); // the default of 1 s would keep waking an idle server
        HttpServer server = new HttpServer(options, settings, broker, admin);
        try {
            server.listen(settings);
            return server;
        } catch (RuntimeException failure) {
            server.close();
            throw failure;
        }
    }

    private void listen(HttpSettings settings) {
        ServerToken serverToken = isRemotelyReachable(settings.host()) ? token(settings.tokenDirectory()) : null;

        Handler<HttpServerRequest> router = new LazyRequestHandler(() -> router(settings, serverToken));
        for (int port : settings.ports()) {
            ports.add(listen(settings, port, router));
        }
    }

    private Router router(HttpSettings settings, @Nullable ServerToken serverToken) {
        SessionCookies sessionCookies = new SessionCookies(
                serverToken == null ? ServerToken.random() : serverToken.secret(),
                broker::timeMs,
                broker.authentication()::credentialFingerprint);
        CrossSiteFilter crossSiteFilter = new CrossSiteFilter(settings.hostNames());
        HttpAuthenticator httpAuthenticator =
                new HttpAuthenticator(serverToken, sessionCookies, broker.authentication());
        ProduceService produceService = new ProduceService(broker, sendOptions(settings));
        SendRouter router =
                isMultiShard(settings.shards()) ? clusterApi(settings).sends() : SendRouter.LOCAL_ONLY;
        List<Operation> localOperations = operations(settings, produceService, router);
        localOperations.addAll(
                new LoginResource(sessionCookies, httpAuthenticator, serverToken, broker.authentication())
                        .operations());
        List<Operation> operations =
                isMultiShard(settings.shards()) ? clusterApi(settings).wrap(localOperations) : localOperations;
        documentedOperations = operations;
        HttpCallers httpCallers = new HttpCallers(broker);
        HttpMemory memory = HttpMemory.forClients(broker.memory());
        fastPathContext = new FastPathContext(
                produceService, crossSiteFilter, httpAuthenticator, httpCallers, broker.clock(), router, memory);
        return new HttpRoutes(
                        new HttpRoutes.Access(crossSiteFilter, httpAuthenticator, pass, settings.proxies()),
                        new AdminRequests(admin, broker::timeMs),
                        httpCallers,
                        PageRoute.ofClassPath(),
                        memory,
                        HttpMemory.forShards(broker.memory()))
                .router(vertx, operations);
    }

    private static boolean isMultiShard(ClusterShards shards) {
        return shards.all().get().size() > 1;
    }

    /** Created lazily, so a single-shard cluster never loads it. */
    private synchronized ClusterApi clusterApi(HttpSettings settings) {
        ClusterApi existing = clusterApi;
        if (existing == null) {
            existing = new ClusterApi(settings.shards(), vertx, settings.tls(), pass, broker);
            clusterApi = existing;
        }
        return existing;
    }

    /** Routes are matched in this order, so the most frequently called ones come first. */
    private List<Operation> operations(HttpSettings settings, ProduceService produceService, SendRouter router) {
        List<String> shards = admin.as(AdminCaller.OWNER).shards();
        List<Operation> all = new ArrayList<>();
        HttpSendExecutor store = new HttpSendExecutor(
                produceService, broker.clock(), settings.identity().broker(), router.broker());
        SendResource sends = new SendResource(store, router);
        all.addAll(sends.operations());
        if (router != SendRouter.LOCAL_ONLY) {
            all.addAll(new ShardSendResource(store).operations());
        }
        ConsumerRules rules = new ConsumerRules(broker, settings.creation());
        ConsumeService consumeService = new ConsumeService(broker, rules);
        all.addAll(
                new ReceiveResource(consumeService, rules, broker.membership().pollers()).operations());
        all.addAll(new HealthResource(admin::isReady).operations());
        all.addAll(new HostResource(settings.dataDirectory()).operations());
        all.addAll(new ServerResource(
                        new Metrics(settings.identity().cluster(), shards), settings.identity(), settings.settings())
                .operations());
        all.addAll(new CompatibilityRoutes(settings.identity(), sends).operations());
        Stream.of(
                        new EventResource().operations(),
                        HistoryResource.operations(),
                        TopicResource.operations(),
                        TraceResource.operations(),
                        MessageResource.operations(),
                        SearchResource.operations(),
                        AuditResource.operations(),
                        GroupResource.operations(),
                        MemberResource.operations(),
                        DeadLetterResource.operations(),
                        PendingMessageResource.operations())
                .flatMap(List::stream)
                .forEach(operation -> all.add(operation.perShard()));
        Stream.of(
                        DefinitionResource.operations(),
                        KeyValueResource.operations(),
                        UserResource.operations(),
                        ClusterResource.operations(),
                        ScheduleResource.operations(),
                        AlertResource.operations())
                .forEach(all::addAll);
        if (shards.size() > 1) {
            all.replaceAll(Operation::withShards);
        }
        all.add(Operation.get(HttpCall.BASE + "/openapi.json", "Returns the OpenAPI 3.1 description of this API.")
                .responds(
                        ResponseSchema.of(Object.class),
                        httpCall -> httpCall.json(
                                OpenApi.document(settings.identity().version(), documentedOperations))));
        return all;
    }

    private static ProduceOptions sendOptions(HttpSettings settings) {
        String address = settings.identity().address();
        int colon = address.lastIndexOf(':');
        InetSocketAddress host =
                new InetSocketAddress(address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)));
        return new ProduceOptions(
                HostAddress.of(host),
                settings.identity().cluster(),
                settings.creation().topics());
    }

    private int listen(HttpSettings settings, int port, Handler<HttpServerRequest> router) {
        try {
            return bind(settings.host(), port, router);
        } catch (CannotListenException portInUse) {
            if (!settings.portFallback()) {
                throw portInUse;
            }
            return bind(settings.host(), 0, router);
        }
    }

    private int bind(String host, int port, Handler<HttpServerRequest> router) {
        HttpServerOptions options = new HttpServerOptions()
                .setHost(host)
                .setPort(port)
                .setIdleTimeout(IDLE_S_MAX)
                .setMaxHeaderSize(HEADER_BYTES_MAX)
                .setMaxInitialLineLength(URL_CHARS_MAX)
                .setCompressionSupported(true)
                .setInitialSettings(new Http2Settings().setMaxHeaderListSize(HEADER_BYTES_MAX))
                .setPerFrameWebSocketCompressionSupported(false) // WebSockets are not used
                .setPerMessageWebSocketCompressionSupported(false)
                .setTcpNoDelay(true);
        Future<io.vertx.core.http.HttpServer> bound = vertx.createHttpServer(options)
                .connectionHandler(this::onConnected)
                .requestHandler(router)
                .listen()
                .toCompletionStage()
                .toCompletableFuture();
        try {
            return bound.get(BIND_S_MAX, TimeUnit.SECONDS).actualPort();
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
        MemoryAccount memory = broker.memory();
        if (!memory.tryCharge(MemoryUse.CONNECTIONS, CONNECTION_BYTES)) {
            String unused = memory.reportRejection(MemoryUse.CONNECTIONS);
            return false;
        }
        connection.closeFuture().addListener(closed -> memory.release(MemoryUse.CONNECTIONS, CONNECTION_BYTES));
        return true;
    }

    /** Selects TLS or plain text from the client's first byte. Vert.x then detects the HTTP version. */
    private ChannelHandler firstHandler(Channel connection) {
        boolean isLoopback = connection.remoteAddress() instanceof InetSocketAddress remote
                && remote.getAddress().isLoopbackAddress();
        return isLoopback ? tls.newLoopbackHandler() : tls.newHandler();
    }

    private void onConnected(HttpConnection connection) {
        FastPathHandler.addTo(
                ((HttpServerConnection) connection).channelHandlerContext().pipeline(), () -> fastPathContext);
    }

    private static boolean isRemotelyReachable(String host) {
        try {
            return !InetAddress.getByName(host).isLoopbackAddress();
        } catch (IOException e) {
            return true;
        }
    }

    private static ServerToken token(Path directory) {
        try {
            return ServerToken.loadOrCreate(directory.resolve(TOKEN_FILE));
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot read or create the HTTP token for remote access", e);
        }
    }

    /** Returns the bound ports, in the order of the settings. */
    public List<Integer> ports() {
        return List.copyOf(ports);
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
