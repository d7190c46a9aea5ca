package io.ternmq.kafka.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ResponseFramesTest {
    private static final int PIECE = ResponseFrames.PIECE_BYTES;

    @ParameterizedTest
    @ValueSource(ints = {0, 1, PIECE - 4, PIECE - 3, 2 * PIECE - 4, 2 * PIECE - 3, 70 * PIECE})
    void aFrameHoldsTheLengthAndTheResponse(int bytes) {
        byte[] response = new byte[bytes];
        new Random(bytes).nextBytes(response);
        var allocator = new UnpooledByteBufAllocator(true);

        ByteBuf frame = ResponseFrames.of(Unpooled.wrappedBuffer(response), null, allocator);

        assertThat(frame.readInt()).isEqualTo(bytes);
        assertThat(ByteBufUtil.getBytes(frame)).isEqualTo(response);
        assertThat(frame.release()).isTrue();
        assertThat(allocator.metric().usedDirectMemory()).isZero();
    }
}
