package io.ternmq.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.ternmq.admin.MonitorAdmin;
import io.ternmq.admin.MonitorAdmin.Health;
import io.ternmq.admin.MonitorAdmin.Status;
import io.ternmq.http.call.Json;
import io.ternmq.http.call.Problem;
import io.ternmq.tls.ServerTls;
import io.ternmq.tls.TlsDetector;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves HTTP on a cluster node that has no leader to forward to: 200 for {@code /health/live}, so that supervisors do
 * not kill a node that is waiting for a quorum, and 503 with the reason for everything else. One request per
 * connection. Thread-safe.
 */
public final class LeaderlessHttp {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderlessHttp.class);
    private static final String LIVE = "/health/live";
    private static final Set<String> HEALTH = Set.of("/health", "/health/ready", "/api/v1/health");
    private static final long CONNECTION_SECONDS_MAX = 10;
    private static final int REQUEST_LINE_PREFIX_BYTES = 32;

    private final TlsDetector tls;

    /**
     * @param tls the server's TLS configuration
     * @param clockMs epoch milliseconds
     */
    public LeaderlessHttp(ServerTls tls, LongSupplier clockMs) {
        this.tls = new TlsDetector(tls, clockMs, work -> new Thread(work, "tern-tls-start").start(), LOG::debug);
    }

    /** Returns whether a connection starts with a plain-text liveness probe, which must not wait for an election. */
    public static boolean isLivenessProbe(ByteBuf first) {
        String line = first.toString(
                first.readerIndex(),
                Math.min(first.readableBytes(), REQUEST_LINE_PREFIX_BYTES),
                StandardCharsets.US_ASCII);
        return line.startsWith("GET " + LIVE) || line.startsWith("HEAD " + LIVE);
    }

    /** Takes over a connection. Must be called on the connection's event loop. */
    public void serve(Channel client) {
        boolean isLocal = client.remoteAddress() instanceof InetSocketAddress remote
                && remote.getAddress().isLoopbackAddress();
        client.pipeline()
                .addLast(isLocal ? tls.newLoopbackHandler() : tls.newHandler(), new HttpServerCodec(), new Responder());
        var timeout = client.eventLoop()
                .schedule(
                        () -> {
                            var unused = client.close();
                        },
                        CONNECTION_SECONDS_MAX,
                        TimeUnit.SECONDS);
        client.closeFuture().addListener(closed -> timeout.cancel(false));
    }

    /** Responds after the whole request, because closing with unread input would reset the connection. */
    private static final class Responder extends SimpleChannelInboundHandler<HttpObject> {
        private String path = "";
        private boolean isFromShard;

        @Override
        protected void channelRead0(ChannelHandlerContext context, HttpObject part) {
            boolean expectsContinue = false;
            if (part instanceof HttpRequest request) {
                path = request.uri().split("\\?", 2)[0];
                isFromShard = request.headers().contains(HttpRoutes.LEGACY_SHARD_HEADER);
                expectsContinue = request.headers().contains(HttpHeaderNames.EXPECT);
            }
            if (part instanceof LastHttpContent
                    || expectsContinue
                    || part.decoderResult().isFailure()) {
                respond(context);
            }
        }

        private void respond(ChannelHandlerContext context) {
            if (!isFromShard && path.equals(LIVE)) {
                write(context, 200, "application/json", new Health(Status.UP, List.of()));
            } else if (!isFromShard && HEALTH.contains(path)) {
                write(context, 503, "application/json", new Health(Status.DOWN, List.of(MonitorAdmin.NO_LEADER)));
            } else {
                int status = isFromShard ? HttpRoutes.WRONG_SHARD : 503;
                write(
                        context,
                        status,
                        Problem.MEDIA_TYPE,
                        Problem.of(status, "no-leader", "The cluster has no leader", MonitorAdmin.NO_LEADER));
            }
        }

        private static void write(ChannelHandlerContext context, int status, String type, Object body) {
            var response = new DefaultFullHttpResponse(
                    HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(status), Unpooled.wrappedBuffer(Json.bytes(body)));
            response.headers()
                    .set(HttpHeaderNames.CONTENT_TYPE, type)
                    .setInt(HttpHeaderNames.CONTENT_LENGTH, response.content().readableBytes())
                    .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
            context.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            var unused = context.close();
        }
    }
}
