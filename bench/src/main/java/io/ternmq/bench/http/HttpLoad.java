package io.ternmq.bench.http;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.ternmq.bench.measure.JsonLine;
import io.ternmq.bench.measure.MachineCpu;
import io.ternmq.bench.measure.Options;
import io.ternmq.bench.measure.ProcessGroup;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/**
 * Sends messages over keep-alive connections, one request at a time on each.
 * <pre>
 *   --port 8080   --connections 64   --size 1024   --warmup 10   --seconds 10   --pids SERVER
 * </pre>
 */
public final class HttpLoad {
    private static final long LATENCY_US_MAX = TimeUnit.MINUTES.toMicros(1);
    private static final double US_PER_MS = 1e3;
    private static final double US_PER_S = 1e6;

    private final int port;
    private final int connections;
    private final ByteBuf request;
    private final long warmUpMs;
    private final long measuredMs;
    private final ProcessGroup server;
    private final PrintStream out;
    /** This field and the next are confined to the event loop until the run ends. */
    private final Histogram latenciesUs = new Histogram(LATENCY_US_MAX, 3);

    private long failed;

    public HttpLoad(Options options, PrintStream out) {
        this.port = options.count("port", 8_080);
        this.connections = options.count("connections", 64);
        int size = options.count("size", 1_024);
        this.warmUpMs = options.secondsAsMs("warmup", 10);
        this.measuredMs = options.secondsAsMs("seconds", 10);
        this.server = ProcessGroup.parse(options.text("pids", ""));
        this.out = out;
        options.rejectUnknown();
        this.request = Unpooled.unreleasableBuffer(Unpooled.copiedBuffer(
                "POST /api/v1/topics/bench/messages HTTP/1.1\r\nhost: localhost:" + port
                        + "\r\ncontent-type: application/octet-stream\r\ncontent-length: " + size + "\r\n\r\n"
                        + "m".repeat(size),
                StandardCharsets.US_ASCII));
    }

    /**
     * Runs the load and prints the result.
     *
     * @return 0 if all requests succeeded
     */
    // NioEventLoopGroup is deprecated, but the Netty version that RocketMQ's client uses lacks its replacement
    @SuppressWarnings("deprecation")
    public int run() throws InterruptedException {
        EventLoopGroup loop = new NioEventLoopGroup(1);
        List<Channel> open = new ArrayList<>();
        for (int i = 0; i < connections; i++) {
            open.add(new Bootstrap()
                    .group(loop)
                    .channel(NioSocketChannel.class)
                    .option(ChannelOption.TCP_NODELAY, true)
                    .handler(new ChannelInitializer<Channel>() {
                        @Override
                        protected void initChannel(Channel channel) {
                            channel.pipeline().addLast(new HttpMessages(), new Sender());
                        }
                    })
                    .connect("127.0.0.1", port)
                    .sync()
                    .channel());
        }
        TimeUnit.MILLISECONDS.sleep(warmUpMs);
        loop.submit(latenciesUs::reset).sync();
        double ownCpu = MachineCpu.ownSeconds();
        double serverCpu = server.cpuSeconds();
        long startNs = System.nanoTime();
        TimeUnit.MILLISECONDS.sleep(measuredMs);
        loop.submit(() -> print((System.nanoTime() - startNs) / 1e9, ownCpu, serverCpu))
                .sync();
        for (Channel channel : open) {
            channel.close().sync();
        }
        return failed == 0 ? 0 : 1;
    }

    private void print(double seconds, double ownCpu, double serverCpu) {
        long count = latenciesUs.getTotalCount();
        out.println(new JsonLine()
                .put("tool", "http-load")
                .put("msg_s", count / seconds)
                .put("p50_ms", latenciesUs.getValueAtPercentile(50) / US_PER_MS)
                .put("p99_ms", latenciesUs.getValueAtPercentile(99) / US_PER_MS)
                .put("client_us_msg", (MachineCpu.ownSeconds() - ownCpu) * US_PER_S / count)
                .put("server_us_msg", (server.cpuSeconds() - serverCpu) * US_PER_S / count)
                .put("failed", failed));
        out.flush();
    }

    private final class Sender extends SimpleChannelInboundHandler<String> {
        private long sentNs;

        @Override
        public void channelActive(ChannelHandlerContext ctx) {
            send(ctx);
        }

        @Override
        protected void channelRead0(ChannelHandlerContext ctx, String response) {
            if (!response.startsWith("http/1.1 201")) {
                failed++;
            }
            latenciesUs.recordValue(
                    Math.min(LATENCY_US_MAX, TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - sentNs)));
            send(ctx);
        }

        private void send(ChannelHandlerContext ctx) {
            sentNs = System.nanoTime();
            var unused = ctx.writeAndFlush(request.duplicate());
        }
    }
}
