package io.ternmq.server.wiring;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.DuplexChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.codec.LengthFieldPrepender;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.ternmq.admin.HealthProblem;
import io.ternmq.admin.MetricsSnapshot;
import io.ternmq.admin.MetricsSnapshot.Family;
import io.ternmq.admin.MetricsSnapshot.Sample;
import io.ternmq.backup.standby.StandbyStatus;
import io.ternmq.cli.terminal.Fields;
import io.ternmq.client.json.JsonText;
import io.ternmq.http.metrics.MetricsText;
import io.ternmq.kafka.KafkaSettings;
import io.ternmq.kafka.api.ApiVersionsApi;
import io.ternmq.kafka.codec.Api;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.kafka.codec.Struct;
import io.ternmq.kafka.codec.WireOutput;
import io.ternmq.mqtt.MqttSettings;
import io.ternmq.protocol.limit.RateLimitedLog;
import io.ternmq.protocol.net.CannotListenException;
import io.ternmq.protocol.remoting.OtherSite;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.RemotingFrameDecoder;
import io.ternmq.protocol.remoting.RemotingFrameEncoder;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.protocol.remoting.WireLimits;
import io.ternmq.remoting.RemotingSettings;
import io.ternmq.server.settings.HttpPlan;
import io.ternmq.server.settings.NodePlan;
import io.ternmq.server.settings.ShardPlan;
import io.ternmq.tls.ServerTls;
import io.ternmq.tls.TlsDetector;
import io.ternmq.tls.TlsInitializer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.agrona.concurrent.EpochClock;
import org.slf4j.LoggerFactory;

/**
 * The ports of a standby. They serve its status and metrics, and reject everything else with the reason. Each response
 * ends the connection, so that a client tries its next address. A request's body is discarded as it arrives, and the
 * connection ends only after it, because a reset would reach a client that still sends before the response does.
 * Nothing here can reach the data, so nothing needs a login.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed write only ends a connection that ends anyway
public final class StandbyPorts implements AutoCloseable {
    public static final String REASON =
            "this server is a standby; connect to the first site, or run 'tern standby promote' here";

    /** For HTTP, and again for all other ports together. One more connection closes the oldest. */
    private static final int CONNECTIONS_MAX = 128;

    private static final int CONNECTION_SECONDS_MAX = 10;
    /** Limits what a connection of Kafka or MQTT can make the standby buffer. Their first request holds no message. */
    private static final int REQUEST_BYTES_MAX = 64 * 1024;

    /** The body of a frame that is larger than the largest header is skipped. */
    private static final WireLimits REMOTING_LIMITS = new WireLimits(
            WireLimits.DEFAULT.headerBytesMax() + Integer.BYTES,
            WireLimits.DEFAULT.headerBytesMax(),
            WireLimits.DEFAULT.fieldCountMax());

    private static final int MQTT_3_UNAVAILABLE = 3;
    private static final int MQTT_5_UNAVAILABLE = 0x88;
    private static final int MQTT_REASON_STRING = 0x1F;

    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(
            1, new DefaultThreadFactory("tern-standby-ports", true), NioIoHandler.newFactory());
    private final Supplier<StandbyStatus> status;
    private final EpochClock clock;
    private final RateLimitedLog warnings;

    /** Oldest first. HTTP has its own, so that a crowd of reconnecting clients cannot displace a health check. */
    private final Set<Channel> httpConnections = new LinkedHashSet<>();

    private final Set<Channel> otherConnections = new LinkedHashSet<>();
    private int httpPort;

    private StandbyPorts(Supplier<StandbyStatus> status, EpochClock clock) {
        this.status = status;
        this.clock = clock;
        this.warnings = new RateLimitedLog(LoggerFactory.getLogger(StandbyPorts.class), clock);
    }

    /** @throws CannotListenException if a port is in use that the promoted server would need */
    public static StandbyPorts open(NodePlan plan, Supplier<StandbyStatus> status, EpochClock clock) {
        var ports = new StandbyPorts(status, clock);
        try {
            ports.listen(plan);
            return ports;
        } catch (RuntimeException e) {
            ports.close();
            throw e;
        }
    }

    private void listen(NodePlan plan) {
        ShardPlan shard = plan.firstShard();
        RemotingSettings remoting = shard.remoting();
        for (int port : new TreeSet<>(List.of(remoting.nameServerPort(), remoting.brokerPort()))) {
            bind(remoting.host(), port, false, remoting.tls(), this::serveRemoting);
        }
        if (shard.isGrpcEnabled()) {
            bind(remoting.host(), shard.grpc().port(), false, shard.grpc().tls(), this::serveGrpc);
        }
        MqttSettings mqtt = shard.mqtt();
        if (mqtt != null) {
            mqtt.ports()
                    .forEach(port ->
                            bind(remoting.host(), port, true, mqtt.tls(), line -> line.addLast(new MqttRejection())));
        }
        KafkaSettings kafka = plan.kafka();
        if (kafka != null) {
            bind(kafka.host(), kafka.port(), kafka.isOptional(), kafka.tls(), this::serveKafka);
            KafkaSettings.External external = kafka.external();
            if (external != null) {
                bind(kafka.host(), external.port(), external.isOptional(), kafka.tls(), this::serveKafka);
            }
        }
        HttpPlan http = plan.http();
        if (http != null) {
            for (int port : http.ports().ports()) {
                int bound = bind(
                        http.host(), port, http.ports().allowsFallback(), http.tls(), this::serveHttp, httpConnections);
                httpPort = httpPort == 0 ? bound : httpPort;
            }
        }
    }

    /** Returns the first HTTP port; 0 if HTTP is disabled. */
    public int httpPort() {
        return httpPort;
    }

    private void bind(String host, int port, boolean mayFallBack, ServerTls tls, Consumer<ChannelPipeline> protocol) {
        var _ = bind(host, port, mayFallBack, tls, protocol, otherConnections);
    }

    private int bind(
            String host,
            int port,
            boolean mayFallBack,
            ServerTls tls,
            Consumer<ChannelPipeline> protocol,
            Set<Channel> pool) {
        var detector = new TlsDetector(tls, clock::time, TlsInitializer.OWN_THREAD, rejection -> {});
        ChannelFuture bound = new ServerBootstrap()
                .group(loop)
                .channel(NioServerSocketChannel.class)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        admit(channel, detector, protocol, pool);
                    }
                })
                .bind(host, port)
                .awaitUninterruptibly();
        if (bound.isSuccess()) {
            return ((InetSocketAddress) bound.channel().localAddress()).getPort();
        } else if (mayFallBack) {
            return bind(host, 0, false, tls, protocol, pool);
        }
        throw new CannotListenException(host, port, bound.cause());
    }

    private void admit(Channel channel, TlsDetector detector, Consumer<ChannelPipeline> protocol, Set<Channel> pool) {
        if (pool.size() >= CONNECTIONS_MAX) {
            Channel oldest = pool.iterator().next();
            pool.remove(oldest);
            oldest.close();
        }
        pool.add(channel);
        Future<?> deadline =
                channel.eventLoop().schedule(() -> channel.close(), CONNECTION_SECONDS_MAX, TimeUnit.SECONDS);
        channel.closeFuture().addListener(closed -> {
            pool.remove(channel);
            deadline.cancel(false);
        });
        boolean isLoopback = channel.remoteAddress() instanceof InetSocketAddress from
                && from.getAddress().isLoopbackAddress();
        channel.pipeline().addLast(detector.newHandler(isLoopback, any -> true));
        protocol.accept(channel.pipeline());
        channel.pipeline().addLast(new ChannelInboundHandlerAdapter() {
            @Override
            public void exceptionCaught(ChannelHandlerContext context, Throwable malformed) {
                context.close();
            }
        });
    }

    private static void on(ChannelPipeline pipeline, BiConsumer<ChannelHandlerContext, Object> handler) {
        pipeline.addLast(new SimpleChannelInboundHandler<>() {
            @Override
            protected void channelRead0(ChannelHandlerContext context, Object message) {
                handler.accept(context, message);
            }
        });
    }

    private static void respond(ChannelHandlerContext context, Object response) {
        context.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
    }

    /** Leaves closing to the client, or to the connection's deadline. */
    private static void respondBeforeTheEnd(ChannelHandlerContext context, Object response) {
        context.writeAndFlush(response).addListener(written -> ((DuplexChannel) context.channel()).shutdownOutput());
    }

    private void serveRemoting(ChannelPipeline pipeline) {
        var frames = new RemotingFrameDecoder(REMOTING_LIMITS, Integer.MAX_VALUE);
        pipeline.addLast(frames, new SimpleChannelInboundHandler<RemotingFrame>() {
            private boolean hasResponded;

            @Override
            protected void channelRead0(ChannelHandlerContext context, RemotingFrame request) {
                context.write(response(context, request));
                request.release();
                hasResponded = true;
            }

            @Override
            public void channelReadComplete(ChannelHandlerContext context) {
                context.flush();
                if (!context.channel().isWritable()) { // the client reads no responses
                    context.close();
                } else if (hasResponded && frames.isBetweenFrames()) {
                    respond(context, Unpooled.EMPTY_BUFFER);
                }
            }
        });
    }

    private ByteBuf response(ChannelHandlerContext context, RemotingFrame request) {
        ByteBuf response = context.alloc().buffer();
        var encoder = new RemotingFrameEncoder();
        if (request.code() == RequestCode.TERN_STANDBY_STATUS) {
            byte[] body = publicStatus(status.get()).getBytes(StandardCharsets.UTF_8);
            encoder.beginResponse(request.format(), request.opaque(), ResponseCode.SUCCESS, null)
                    .end(response, body.length);
            return response.writeBytes(body);
        }
        encoder.beginResponse(request.format(), request.opaque(), ResponseCode.SERVICE_NOT_AVAILABLE, REASON)
                .field(OtherSite.SENT_AWAY, true)
                .end(response, 0);
        return response;
    }

    /** An error could carry the reason, but a client tries its next address only if it cannot connect. */
    private void serveGrpc(ChannelPipeline pipeline) {
        warnings.warn(
                "grpc", "Closed the gRPC connection from " + pipeline.channel().remoteAddress() + ": " + REASON);
        pipeline.close();
    }

    /**
     * Only errors that clients take as fatal can carry a text at this stage, so the reason goes to the log. Clients
     * that got a list of versions would prefer this connection to the other site's address.
     */
    private void serveKafka(ChannelPipeline pipeline) {
        var frames = new LengthFieldBasedFrameDecoder(REQUEST_BYTES_MAX, 0, Integer.BYTES, 0, Integer.BYTES);
        on(pipeline.addLast(frames, new LengthFieldPrepender(Integer.BYTES)), (context, message) -> {
            warnings.warn(
                    "kafka",
                    "Closed the Kafka connection from " + context.channel().remoteAddress() + ": " + REASON);
            ByteBuf request = (ByteBuf) message;
            Api<?, ?> api = ApiVersionsApi.API;
            if (request.readShort() != api.key()) {
                context.close();
                return;
            }
            int wanted = request.readShort();
            int version = api.serves(wanted) ? wanted : 0; // which every client can read
            var out = new WireOutput();
            out.int32(request.readInt());
            Struct.encode(
                    new ApiVersionsApi.Response(
                            KafkaError.BROKER_NOT_AVAILABLE, List.of(), 0, List.of(), -1, List.of()),
                    out,
                    version,
                    api.isFlexible(version));
            respond(context, Unpooled.wrappedBuffer(out.finish().toArray(ByteBuffer[]::new)));
        });
    }

    /** Answers CONNECT as soon as its protocol level has arrived. */
    private static final class MqttRejection extends ByteToMessageDecoder {
        private boolean hasResponded;

        @Override
        protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
            if (hasResponded) { // a will, or messages that a client sends without waiting
                in.skipBytes(in.readableBytes());
                return;
            }
            int at = in.readerIndex() + 1;
            while (at < in.writerIndex() && in.getByte(at) < 0) {
                at++; // the remaining length
            }
            int levelAt = at + 3 <= in.writerIndex() ? at + 3 + in.getUnsignedShort(at + 1) : Integer.MAX_VALUE;
            if (levelAt >= in.writerIndex()) {
                if (in.readableBytes() > REQUEST_BYTES_MAX) {
                    context.close();
                }
                return;
            }
            ByteBuf ack = context.alloc().buffer().writeByte(0x20);
            if (in.getByte(levelAt) == 5) {
                int length = REASON.length(); // short enough for lengths of one byte
                ack.writeByte(length + 6)
                        .writeByte(0)
                        .writeByte(MQTT_5_UNAVAILABLE)
                        .writeByte(length + 3);
                ack.writeByte(MQTT_REASON_STRING)
                        .writeShort(length)
                        .writeCharSequence(REASON, StandardCharsets.US_ASCII);
            } else {
                ack.writeByte(2).writeByte(0).writeByte(MQTT_3_UNAVAILABLE);
            }
            in.skipBytes(in.readableBytes());
            hasResponded = true;
            respondBeforeTheEnd(context, ack);
        }
    }

    private void serveHttp(ChannelPipeline pipeline) {
        on(pipeline.addLast(new HttpServerCodec()), (context, message) -> {
            if (message instanceof HttpRequest request) {
                context.writeAndFlush(response(request.uri().replaceFirst("\\?.*", "")));
            }
            if (!context.channel().isWritable()) { // the client reads no responses
                context.close();
            } else if (message instanceof LastHttpContent last) {
                if (last.decoderResult().isSuccess()) {
                    respond(context, Unpooled.EMPTY_BUFFER);
                } else { // as with oversized headers; the decoder discards the rest
                    respondBeforeTheEnd(context, Unpooled.EMPTY_BUFFER);
                }
            }
        });
    }

    private FullHttpResponse response(String path) {
        StandbyStatus now = status.get();
        return switch (path) {
            case "/metrics" -> response(200, "text/plain; version=0.0.4", metrics(now));
            case "/health/live" -> health(200, "up", List.of(), List.of());
            case "/api/v1/standby" -> response(200, "application/json", publicStatus(now));
            case "/health/standby" ->
                now.isHealthy()
                        ? health(200, "up", List.of(), List.of())
                        : health(503, "down", List.of(now.state()), now.problems());
            case "/health", "/health/ready", "/api/v1/health" -> health(503, "down", List.of(REASON), now.problems());
            default ->
                response(
                        503,
                        "application/problem+json",
                        JsonText.line(Map.of(
                                "type",
                                "urn:ternmq:problem:standby",
                                "title",
                                "The server is a standby",
                                "status",
                                503,
                                "detail",
                                REASON)));
        };
    }

    /** Leaves out the source, which names the bucket or the first site. */
    private static String publicStatus(StandbyStatus now) {
        return JsonText.line(Fields.of(
                "state", now.state(),
                "dataTime", now.dataTimeMs() == 0 ? "" : Instant.ofEpochMilli(now.dataTimeMs()),
                "lagMs", now.lagMs(),
                "problems", kinds(now.problems())));
    }

    private static FullHttpResponse health(
            int code, String status, List<String> reasons, List<HealthProblem> problems) {
        return response(
                code,
                "application/json",
                JsonText.line(Map.of("status", status, "reasons", reasons, "problems", kinds(problems))));
    }

    /** A problem's detail can name the bucket, so only the log and the command on the standby's machine show it. */
    private static List<Map<String, Object>> kinds(List<HealthProblem> problems) {
        return problems.stream()
                .map(problem -> Map.<String, Object>of(
                        "kind",
                        problem.kind(),
                        "severity",
                        problem.severity().name().toLowerCase(Locale.ROOT)))
                .toList();
    }

    private static String metrics(StandbyStatus now) {
        return gauge("ternmq_standby_lag_seconds", "Time whose sends a promotion would lose at most", now.lagMs() / 1e3)
                + gauge(
                        "ternmq_standby_data_timestamp_seconds",
                        "Time of the standby's newest entry",
                        now.dataTimeMs() / 1e3)
                + gauge(
                        "ternmq_standby_problems",
                        "Number of the standby's problems",
                        now.problems().size());
    }

    private static String gauge(String name, String help, double value) {
        var family = new Family(name, MetricsSnapshot.Type.GAUGE, help, List.of(new Sample("", "", value)));
        var text = new StringBuilder();
        try {
            MetricsText.writeHeader(text, family, false);
            MetricsText.writeSamples(text, family, "");
        } catch (IOException inMemory) {
            throw new UncheckedIOException(inMemory);
        }
        return text.toString();
    }

    private static FullHttpResponse response(int code, String type, String body) {
        var response = new DefaultFullHttpResponse(
                HttpVersion.HTTP_1_1,
                HttpResponseStatus.valueOf(code),
                Unpooled.copiedBuffer(body, StandardCharsets.UTF_8));
        response.headers()
                .set("content-type", type)
                .set("connection", "close")
                .setInt("content-length", response.content().readableBytes());
        return response;
    }

    /** Returns once the ports are free. */
    @Override
    public void close() {
        loop.shutdownGracefully(0, CONNECTION_SECONDS_MAX, TimeUnit.SECONDS).awaitUninterruptibly();
    }
}
