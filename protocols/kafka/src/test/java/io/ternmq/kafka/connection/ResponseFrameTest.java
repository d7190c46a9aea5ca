package io.ternmq.kafka.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ResponseFrameTest {
    private static final int PIECE = ResponseFrame.PIECE_BYTES;
    private static final int COPY = ResponseFrame.COPY_BYTES_MAX;
    private static final int BLOCK = BlockPool.BLOCK_BYTES;

    private final UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(true);
    private final BlockPool pool = new BlockPool(allocator, (delayMs, task) -> {});
    private final FetchMemory memory = new FetchMemory(pool);

    @AfterEach
    void allMemoryIsFreed() {
        pool.close();
        assertThat(allocator.metric().usedDirectMemory()).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, COPY - 4, COPY - 3, PIECE - 4, PIECE - 3, 2 * PIECE - 4, 2 * PIECE - 3, 70 * PIECE})
    void thePiecesHoldTheLengthAndTheResponseWhereverItsPartsEnd(int bytes) {
        var random = new Random(bytes);
        byte[] response = new byte[bytes];
        random.nextBytes(response);
        for (int round = 0; round < 20; round++) {
            var records = new FetchMemory(pool);
            List<ByteBuffer> parts = new ArrayList<>();
            for (int at = 0; at < bytes; ) {
                int length = Math.min(bytes - at, random.nextInt(1 << random.nextInt(19)));
                parts.add(
                        round > 0 && length > 0 && random.nextBoolean()
                                ? records.finish(
                                        records.allocate(length, length).put(0, response, at, length), length)
                                : ByteBuffer.wrap(response, at, length));
                at += length;
            }

            ByteBuffer sent = ByteBuffer.allocate(Integer.BYTES + bytes);
            for (ByteBuf piece : pieces(parts, records)) {
                assertThat(piece.readableBytes()).isEqualTo(Math.min(PIECE, sent.remaining()));
                sent.put(ByteBufUtil.getBytes(piece));
                piece.release();
            }

            assertThat(sent.flip().getInt()).isEqualTo(bytes);
            assertThat(sent).isEqualTo(ByteBuffer.wrap(response));
        }
    }

    @Test
    void recordsAreNotCopiedAndTheirMemoryIsKeptWhileAnyPieceIsUnsent() {
        ByteBuffer records = memory.finish(memory.allocate(BLOCK, BLOCK), PIECE);

        List<ByteBuf> pieces = pieces(List.of(records), memory);
        records.put(0, (byte) 8);
        pieces.get(1).release();

        assertThat(pieces.get(0).getByte(Integer.BYTES)).isEqualTo((byte) 8);
        assertThat(memory.capacityBytes()).isEqualTo(BLOCK);
        pieces.get(0).release();
        assertThat(memory.capacityBytes()).isZero();
    }

    @Test
    void aFrameHoldsTheWholeBlockOfASlice() {
        ByteBuffer records = memory.finish(memory.allocate(BLOCK, BLOCK), 1);

        try (var frame = new ResponseFrame(List.of(records), memory, allocator)) {
            assertThat(frame.heldBytes()).isEqualTo(BLOCK);
        }
    }

    @Test
    void aFrameWithoutSlicesHoldsOnlyItsCopy() {
        memory.finish(memory.allocate(BLOCK, BLOCK), 1);

        try (var frame = new ResponseFrame(List.of(ByteBuffer.allocate(6)), memory, allocator)) {
            assertThat(frame.heldBytes()).isEqualTo(Integer.BYTES + 6);
        }
    }

    private List<ByteBuf> pieces(List<ByteBuffer> parts, FetchMemory records) {
        List<ByteBuf> pieces = new ArrayList<>();
        try (var frame = new ResponseFrame(parts, records, allocator)) {
            while (frame.hasNext()) {
                pieces.add(frame.next());
            }
        }
        return pieces;
    }
}
