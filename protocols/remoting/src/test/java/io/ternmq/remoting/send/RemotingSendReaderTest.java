package io.ternmq.remoting.send;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.ternmq.protocol.remoting.HeaderFormat;
import io.ternmq.protocol.remoting.NameCache;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.RemotingFrameDecoder;
import io.ternmq.protocol.remoting.RemotingFrameEncoder;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.WireLimits;
import io.ternmq.protocol.send.ProduceRequest;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RemotingSendReaderTest {
    private static final Map<String, String> HEADER =
            Map.of("a", "Aa", "b", "Aa", "c", "TBW102", "d", "4", "e", "1", "f", "0", "g", "5", "h", "0");

    private final RemotingSendReader reader = new RemotingSendReader(new NameCache());

    @Test
    void reusesTheRequestOfASingleMessage() {
        ProduceRequest first = reader.read(frame(Map.of()));

        assertThat(reader.read(frame(Map.of("g", "6", "h", "7")))).isSameAs(first);
    }

    /** "Aa" and "BB" have one hash code, and the queues 1 and 257 have one slot. */
    @ParameterizedTest
    @CsvSource({"a,BB", "b,BB", "c,other", "d,8", "e,257", "l,3", "m,true", "routeSize,4", "options,request=r1"})
    void neverReusesAnotherTargetOrOtherOptions(String field, String value) {
        ProduceRequest before = reader.read(frame(Map.of()));
        ProduceRequest changed = reader.read(frame(Map.of(field, value)));

        assertThat(changed).isNotEqualTo(before);
        assertThat(reader.read(frame(Map.of()))).isEqualTo(before);
    }

    private static RemotingFrame frame(Map<String, String> changes) {
        Map<String, String> fields = new HashMap<>(HEADER);
        fields.putAll(changes);
        var encoder = new RemotingFrameEncoder().beginRequest(HeaderFormat.JSON, 1, RequestCode.SEND_MESSAGE_V2);
        fields.forEach(encoder::field);
        ByteBuf bytes = Unpooled.buffer();
        encoder.end(bytes, 0);
        var channel = new EmbeddedChannel(new RemotingFrameDecoder(WireLimits.DEFAULT));
        channel.writeInbound(bytes);
        return channel.readInbound();
    }
}
