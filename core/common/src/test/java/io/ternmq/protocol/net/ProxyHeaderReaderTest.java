package io.ternmq.protocol.net;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The headers are in hexadecimal. */
class ProxyHeaderReaderTest {
    private static final HexFormat HEX = HexFormat.of();
    private static final String SIGNATURE = "0d0a0d0a000d0a515549540a";
    private static final String DESTINATION_AND_PORTS = "0a000001" + "1000" + "075b";
    private static final String PROXY = "10.0.0.8";
    private static final String CLIENT = "10.0.0.7";
    private static final String PAYLOAD = HEX.formatHex("the first bytes of the client".getBytes(US_ASCII));

    private static final String OF_FOLLOWER = SIGNATURE + "21110017" + "0a000008" + DESTINATION_AND_PORTS + "e70008"
            + HEX.toHexDigits(ProxyProtocol.RELAY_KEY);

    static Stream<Arguments> headers() {
        return Stream.of("", OF_FOLLOWER)
                .flatMap(first -> Stream.of(
                        Arguments.of(first + line("PROXY TCP4 10.0.0.7 10.0.0.1 4096 1883"), CLIENT),
                        Arguments.of(first + line("PROXY UNKNOWN"), PROXY),
                        Arguments.of(first + SIGNATURE + "2111000c0a000007" + DESTINATION_AND_PORTS, CLIENT),
                        Arguments.of(
                                first + SIGNATURE + "211100110a000007" + DESTINATION_AND_PORTS + "0200026d71", CLIENT),
                        Arguments.of(first + SIGNATURE + "20000000", PROXY))); // a health check
    }

    private static String line(String text) {
        return HEX.formatHex((text + "\r\n").getBytes(US_ASCII));
    }

    @ParameterizedTest
    @MethodSource("headers")
    void headersAreReadWhereverTheStreamIsSplit(String headers, String client) throws Exception {
        byte[] stream = HEX.parseHex(headers + PAYLOAD);
        var peer = new InetSocketAddress(InetAddress.getByName(PROXY), 4096);
        for (int split = 0; split < stream.length; split++) {
            List<String> rejections = new ArrayList<>();
            var channel = new EmbeddedChannel(new ProxyHeaderReader(peer::equals, rejections::add)) {
                @Override
                protected SocketAddress remoteAddress0() {
                    return peer;
                }
            };

            channel.writeInbound(Unpooled.copiedBuffer(stream, 0, split));
            assertThat(rejections).as("split at %d", split).isEmpty();
            channel.writeInbound(Unpooled.copiedBuffer(stream, split, stream.length - split));

            assertThat(rejections).as("split at %d", split).isEmpty();
            assertThat(passedOn(channel)).as("split at %d", split).isEqualTo(PAYLOAD);
            assertThat(ProxyProtocol.client(channel))
                    .isEqualTo(new InetSocketAddress(InetAddress.getByName(client), 4096));
        }
    }

    private static String passedOn(EmbeddedChannel channel) {
        var hex = new StringBuilder();
        for (ByteBuf part = channel.readInbound(); part != null; part = channel.readInbound()) {
            hex.append(ByteBufUtil.hexDump(part));
            part.release();
        }
        return hex.toString();
    }
}
