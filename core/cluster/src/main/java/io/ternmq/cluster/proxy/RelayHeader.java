package io.ternmq.cluster.proxy;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.handler.codec.haproxy.HAProxyCommand;
import io.netty.handler.codec.haproxy.HAProxyMessage;
import io.netty.handler.codec.haproxy.HAProxyMessageEncoder;
import io.netty.handler.codec.haproxy.HAProxyProtocolVersion;
import io.netty.handler.codec.haproxy.HAProxyProxiedProtocol;
import io.netty.handler.codec.haproxy.HAProxyTLV;
import io.netty.util.NetUtil;
import io.ternmq.protocol.net.ProxyProtocol;
import java.net.Inet4Address;
import java.net.InetSocketAddress;
import java.util.List;

/** Tells the leader the address of a proxied client; see {@link ProxyProtocol}. */
final class RelayHeader {
    private RelayHeader() {}

    /** Writes the header, without flushing it. Call on the event loop of both channels. */
    static void write(Channel client, Channel server, long relayKey) {
        var source = (InetSocketAddress) ProxyProtocol.client(client);
        String ip = NetUtil.bytesToIpAddress(source.getAddress().getAddress());
        var header = new HAProxyMessage(
                HAProxyProtocolVersion.V2,
                HAProxyCommand.PROXY,
                source.getAddress() instanceof Inet4Address ? HAProxyProxiedProtocol.TCP4 : HAProxyProxiedProtocol.TCP6,
                ip,
                ip, // The leader ignores the destination.
                source.getPort(),
                0,
                List.of(new HAProxyTLV(ProxyProtocol.RELAY_KEY_TYPE, Unpooled.copyLong(relayKey))));
        server.pipeline().addLast(HAProxyMessageEncoder.INSTANCE);
        var _ = server.write(header);
        server.pipeline().remove(HAProxyMessageEncoder.INSTANCE);
    }
}
