package io.ternmq.remoting.gateway;

import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.ImmediateEventExecutor;
import io.ternmq.node.gateway.ShardDialer;
import io.ternmq.protocol.limit.RateLimitedLog;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.net.CannotListenException;
import io.ternmq.protocol.net.EventLoops;
import io.ternmq.protocol.remoting.RemotingFrameDecoder;
import io.ternmq.remoting.connection.AdmissionControl;
import io.ternmq.remoting.connection.RemotingLimits;
import io.ternmq.tls.ServerTls;
import io.ternmq.tls.TlsDetector;
import io.ternmq.tls.TlsInitializer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A node's gateway ports for remoting clients, which share one set of limits. Thread-safe. */
public final class RemotingGateway implements AutoCloseable {

    /** The protocol name of the gateway's tunnels. */
    public static final String PROTOCOL = "remoting";

    private static final Logger LOG = LoggerFactory.getLogger(RemotingGateway.class);

    private final String host;
    private final EventLoops loops;
    private final ShardDialer dialer;
    private final AdmissionControl admission;
    private final RateLimitedLog warnings;
    private final TlsDetector tls;
    private final ChannelGroup listeners = new DefaultChannelGroup(ImmediateEventExecutor.INSTANCE);
    private final ChannelGroup clients = new DefaultChannelGroup(ImmediateEventExecutor.INSTANCE, true);

    /** @param host the bind address */
    public RemotingGateway(String host, ServerTls tls, RemotingLimits limits, EventLoops loops, ShardDialer dialer) {
        this.host = host;
        this.loops = loops;
        this.dialer = dialer;
        this.admission = new AdmissionControl(limits, dialer.memory());
        admission.measure("gateway");
        RateLimitedLog log = new RateLimitedLog(LOG, dialer.node().clock());
        this.warnings = log;
        this.tls = new TlsDetector(
                tls, dialer.node().clock()::time, TlsInitializer.OWN_THREAD, line -> log.warn("plain text", line));
    }

    /**
     * Serves all shards on one port.
     *
     * @param address HOST:PORT at which clients reach that port
     * @param idHost the same address, in the form that is written into message ids
     * @throws CannotListenException if the port is in use
     */
    public void serveExternal(int port, String address, HostAddress idHost) {
        listen(port, new RequestRouter(dialer), new ResponseConverter(dialer, idHost), address);
    }

    /**
     * Opens a port that serves one shard to consumers that the shard's leader redirects to this node.
     *
     * @throws CannotListenException if the port is in use
     */
    public void serveFollowerReads(int port, int shard) {
        listen(port, new RequestRouter(dialer, shard), new ResponseConverter(dialer, null), "");
    }

    /** Changes the limits of open and future connections, except their frame and buffer sizes. */
    public void setLimits(RemotingLimits limits) {
        admission.setLimits(limits);
    }

    private void listen(int port, RequestRouter router, ResponseConverter converter, String externalAddress) {
        RemotingLimits limits = admission.limits();
        var context = new GatewayPort(dialer, admission, warnings, router, converter, externalAddress);
        listeners.add(loops.listen(host, port, limits.waterMark(), true, client -> {
            clients.add(client);
            dialer.node().proxyProtocol().install(client);
            var decoder = new RemotingFrameDecoder(limits.wire(), RemotingLimits.FRAME_BYTES_READ_MAX).keepingBytes();
            client.pipeline()
                    .addLast(
                            tls.newHandler(false, admission::admitTls),
                            decoder,
                            new GatewayClientHandler(context, decoder));
        }));
    }

    @Override
    public void close() {
        listeners.close().awaitUninterruptibly();
        clients.close().awaitUninterruptibly();
        loops.awaitPoll();
    }
}
