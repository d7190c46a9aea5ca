package io.ternmq.http.websocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.ContinuationWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameEncoder;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class WebSocketDecoderTest {
    private static final int[] SIZES = {0, 1, 3, 125, 126, 127, 65_535, 65_536};

    private static final class Decoded implements WebSocketDecoder.Listener {
        final ByteArrayOutputStream data = new ByteArrayOutputStream();
        final List<String> events = new ArrayList<>();

        Decoded(byte[] input, Random splits) {
            var decoder = new WebSocketDecoder(this);
            for (int at = 0, count; at < input.length; at += count) {
                count = Math.min(input.length - at, 1 + splits.nextInt(splits.nextBoolean() ? 3 : 3_000));
                decoder.decode(Unpooled.wrappedBuffer(input, at, count));
            }
        }

        @Override
        public void onData(byte[] bytes) {
            data.writeBytes(bytes);
        }

        @Override
        public void onPing(byte[] payload) {
            events.add(HexFormat.of().formatHex(payload));
        }

        @Override
        public void onEnd(int status, String problem) {
            events.add("end " + status);
        }
    }

    @Test
    void decodesWhatNettyEncodesHoweverItIsSplit() {
        for (int seed = 0; seed < 100; seed++) {
            var random = new Random(seed);
            var encoder = new EmbeddedChannel(new WebSocket13FrameEncoder(true));
            var data = new ByteArrayOutputStream();
            List<String> events = new ArrayList<>();
            boolean isFragmented = false;
            for (int i = 0; i < 8; i++) {
                byte[] payload = new byte[SIZES[random.nextInt(SIZES.length)]];
                random.nextBytes(payload);
                if (payload.length <= 125 && random.nextBoolean()) {
                    events.add(HexFormat.of().formatHex(payload));
                    encoder.writeOutbound(new PingWebSocketFrame(Unpooled.wrappedBuffer(payload)));
                } else {
                    boolean isFinal = random.nextBoolean();
                    data.writeBytes(payload);
                    encoder.writeOutbound(
                            isFragmented
                                    ? new ContinuationWebSocketFrame(isFinal, 0, Unpooled.wrappedBuffer(payload))
                                    : new BinaryWebSocketFrame(isFinal, 0, Unpooled.wrappedBuffer(payload)));
                    isFragmented = !isFinal;
                }
            }
            encoder.writeOutbound(new CloseWebSocketFrame(1001, "leaving"), new PingWebSocketFrame());
            events.add("end 1000");
            var wire = new ByteArrayOutputStream();
            for (ByteBuf part = encoder.readOutbound(); part != null; part = encoder.readOutbound()) {
                wire.writeBytes(ByteBufUtil.getBytes(part));
                part.release();
            }

            var decoded = new Decoded(wire.toByteArray(), random);

            assertThat(decoded.data.toByteArray()).as("seed %d", seed).isEqualTo(data.toByteArray());
            assertThat(decoded.events).as("seed %d", seed).isEqualTo(events);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "text, 8180, 1003",
        "not masked, 8200, 1002",
        "compressed, C280, 1002",
        "unknown opcode, 8380, 1002",
        "continuation of nothing, 8080, 1002",
        "new message within another, 0280000000008280, 1002",
        "fragmented ping, 0980, 1002",
        "long ping, 89FE, 1002",
        "negative length, 82FF800000000000000000000000, 1002"
    })
    void endsAtAnInvalidFrame(String name, String hex, int status) {
        var decoded = new Decoded(HexFormat.of().parseHex(hex + "82810000000007"), new Random(0));
        assertThat(decoded.events).containsExactly("end " + status);
        assertThat(decoded.data.size()).isZero();
    }

    @Test
    void anyBytesDecodeTheSameHoweverTheyAreSplit() {
        byte[] likely = HexFormat.of().parseHex("8282020080808189888A857E7FFEFF");
        for (int seed = 0; seed < 20_000; seed++) {
            var random = new Random(seed);
            byte[] input = new byte[40];
            for (int i = 0; i < input.length; i++) {
                input[i] = likely[random.nextInt(likely.length)];
            }
            var first = new Decoded(input, random);
            var second = new Decoded(input, random);
            assertThat(first.events).isEqualTo(second.events);
            assertThat(first.data.toByteArray()).isEqualTo(second.data.toByteArray());
        }
    }
}
