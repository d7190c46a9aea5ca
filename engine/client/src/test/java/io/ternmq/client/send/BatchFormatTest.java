package io.ternmq.client.send;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.ternmq.Partition;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageDecoder;

class BatchFormatTest {

    private static final Partition PARTITION = new Partition("t", "b", 0);

    @Property(tries = 200, seed = "1")
    void rocketMqReadsOurBatches(@ForAll long seed) throws Exception {
        var random = new Random(seed);
        List<byte[]> bodies = new ArrayList<>();
        for (int left = 1 + random.nextInt(200); left > 0; left--) {
            byte[] body = new byte[random.nextInt(random.nextInt(8) == 0 ? 5_000 : 200)];
            random.nextBytes(body);
            bodies.add(body);
        }
        List<WireMessage> drafts = new ArrayList<>();
        for (int i = 0; i < bodies.size(); i++) {
            drafts.add(draft(i, bodies.get(i), 0));
        }
        int length = drafts.stream().mapToInt(WireMessage::batchedBytes).sum();
        ByteBuf out = Unpooled.buffer();
        var writer = new BatchBodyWriter(drafts.subList(0, 1));
        drafts.subList(1, drafts.size()).forEach(writer::add);
        writer.writeTo(out);
        assertThat(out.readableBytes()).isEqualTo(length);

        List<Message> read = MessageDecoder.decodeMessages(ByteBuffer.wrap(out.array(), 0, length));
        assertThat(read).hasSameSizeAs(bodies);
        for (int i = 0; i < read.size(); i++) {
            assertThat(read.get(i).getBody()).isEqualTo(bodies.get(i));
            assertThat(read.get(i).getProperty("UNIQ_KEY")).isEqualTo("id" + i);
        }
    }

    private static WireMessage draft(int number, byte[] body, int sysFlag) {
        byte[] properties = ("UNIQ_KEY\u0001id" + number + "\u0002").getBytes(UTF_8);
        return new WireMessage(PARTITION, "id" + number, properties, body, 0, sysFlag, 1);
    }
}
