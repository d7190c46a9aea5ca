package io.ternmq.protocol.net;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.haproxy.HAProxyMessage;
import io.netty.handler.codec.haproxy.HAProxyMessageDecoder;
import io.netty.util.NetUtil;
import io.netty.util.ReferenceCountUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads the PROXY protocol headers at the start of a connection, and then removes itself. There are two if a load
 * balancer connects to a follower. No client protocol begins like a header.
 */
@SuppressWarnings("FutureReturnValueIgnored") // Nothing depends on the result of closing.
final class ProxyHeaderReader extends ByteToMessageDecoder {
    private static final byte[] VERSION_1 = "PROXY ".getBytes(US_ASCII);
    private static final byte[] VERSION_2 = "\r\n\r\n\0\r\nQUIT\n".getBytes(US_ASCII);

    /** The limit for the optional fields of a header. */
    private static final int FIELDS_BYTES_MAX = 2 * 1024;

    private final Predicate<InetSocketAddress> proxies;
    private final @Nullable Consumer<String> rejections;
    private @Nullable Decoder decoder;
    private boolean isRejected;

    /** @param rejections null to pass on a header that is not accepted, instead of closing the connection */
    ProxyHeaderReader(Predicate<InetSocketAddress> proxies, @Nullable Consumer<String> rejections) {
        this.proxies = proxies;
        this.rejections = rejections;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (isRejected) {
            in.skipBytes(in.readableBytes());
        } else if (!mayStartWith(in, VERSION_1) && !mayStartWith(in, VERSION_2)) {
            context.pipeline().remove(this);
        } else if (in.readableBytes() >= VERSION_2.length) {
            decoder = decoder == null ? new Decoder() : decoder;
            int start = in.readerIndex();
            String problem = decoder.read(context, in);
            if (problem == null) {
                return;
            }
            if (rejections == null) {
                in.readerIndex(start);
                context.pipeline().remove(this);
            } else {
                rejections.accept("Closed connection from " + ProxyProtocol.client(context.channel()) + ": " + problem);
                isRejected = true;
                in.skipBytes(in.readableBytes());
                context.close();
            }
        }
    }

    private static boolean mayStartWith(ByteBuf in, byte[] prefix) {
        for (int i = 0; i < Math.min(prefix.length, in.readableBytes()); i++) {
            if (in.getByte(in.readerIndex() + i) != prefix[i]) {
                return false;
            }
        }
        return true;
    }

    /** Decodes one header. A separate class, so that the optional library is loaded only when needed. */
    private final class Decoder extends HAProxyMessageDecoder {
        Decoder() {
            super(FIELDS_BYTES_MAX);
        }

        /** Consumes the header if it is complete. Returns why it is rejected, or null. */
        @Nullable
        String read(ChannelHandlerContext context, ByteBuf in) {
            List<Object> headers = new ArrayList<>(1);
            try {
                // Netty miscalculates the length of a version 2 header that does not start at index 0.
                ByteBuf rest = in.slice();
                decode(context, rest, headers);
                in.skipBytes(rest.readerIndex());
                return headers.isEmpty() ? null : accept(context, (HAProxyMessage) headers.get(0));
            } catch (Exception malformed) {
                return "its PROXY protocol header is malformed";
            } finally {
                headers.forEach(ReferenceCountUtil::release);
            }
        }

        private @Nullable String accept(ChannelHandlerContext context, HAProxyMessage header) {
            boolean isRelayed = header.tlvs().stream()
                    .anyMatch(field -> field.typeByteValue() == ProxyProtocol.RELAY_KEY_TYPE
                            && field.content().readableBytes() == Long.BYTES
                            && field.content().getLong(field.content().readerIndex()) == ProxyProtocol.RELAY_KEY);
            if (!isRelayed && !proxies.test((InetSocketAddress) ProxyProtocol.client(context.channel()))) {
                return "it sent a PROXY protocol header. If it is your proxy, add it to connection.proxy-protocol-from";
            }
            // A proxy's own connection, such as a health check, has no source address.
            InetAddress ip = header.sourceAddress() == null
                    ? null
                    : NetUtil.createInetAddressFromIpAddressString(header.sourceAddress());
            if (ip != null) {
                var client = new InetSocketAddress(ip, header.sourcePort());
                context.channel().attr(ProxyProtocol.CLIENT).set(client);
                context.fireUserEventTriggered(new ProxyProtocol.ClientReported(client));
                if (!ConnectionLimit.readmit(context.channel())) {
                    return "too many connections (see connection.count-max and memory.budget-size)";
                }
            }
            decoder = null;
            if (!isRelayed) {
                context.pipeline()
                        .remove(ProxyHeaderReader.this); // The rest is the client's, who could forge a header.
            }
            return null;
        }
    }
}
