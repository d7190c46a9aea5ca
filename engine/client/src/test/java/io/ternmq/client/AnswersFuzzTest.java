package io.ternmq.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.ternmq.UnavailableException;
import io.ternmq.client.json.JsonObject;
import io.ternmq.client.message.RecordReader;
import java.util.function.Consumer;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.Size;

/** Whatever a server answers: messages and values, or a typed refusal. */
class AnswersFuzzTest {

    @FuzzTest(maxDuration = "1m")
    void recordsFromOutside(byte[] bytes) {
        read(bytes, body -> new RecordReader("orders", "broker-a").read(body));
    }

    @FuzzTest(maxDuration = "1m")
    void objectsFromOutside(byte[] bytes) {
        readObjects(bytes);
    }

    @Property(seed = "1")
    void anyBytes(@ForAll @Size(max = 200) byte[] bytes) {
        read(bytes, body -> new RecordReader("orders", "broker-a").read(body));
    }

    /** Made of what an object consists of, so that most are nearly one. */
    @Property(tries = 3000, seed = "1")
    void anyObject(@ForAll @Size(max = 30) byte[] choices) {
        String parts = "{}[]:,\"\\a1 {\"";
        byte[] json = new byte[choices.length];
        for (int i = 0; i < json.length; i++) {
            json[i] = (byte) parts.charAt((choices[i] & 0xff) % parts.length());
        }
        readObjects(json);
    }

    private static void readObjects(byte[] bytes) {
        read(bytes, JsonObject::read);
        read(bytes, JsonObject::readWithObjectKeys);
    }

    private static void read(byte[] bytes, Consumer<ByteBuf> reader) {
        try {
            reader.accept(Unpooled.wrappedBuffer(bytes));
        } catch (UnavailableException refused) {
            assertThat(refused).hasMessageContaining("expected: ");
        }
    }
}
