package io.ternmq.kafka.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.UnpooledByteBufAllocator;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.IdentityHashMap;
import java.util.Queue;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FetchMemoryTest {
    private static final int BLOCK = BlockPool.BLOCK_BYTES;

    private final UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(true);
    private final Queue<Runnable> timers = new ArrayDeque<>();
    private final BlockPool pool = new BlockPool(allocator, (delayMs, task) -> timers.add(task));
    private final FetchMemory memory = new FetchMemory(pool);

    @AfterEach
    void anIdleServerKeepsNothing() {
        while (!timers.isEmpty()) {
            timers.remove().run();
        }
        assertThat(allocator.metric().usedDirectMemory()).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 10_000, 2 * BLOCK})
    void partsKeepTheirContentInBoundedSpaceHoweverWrongTheEstimates(int usedBytesMax) {
        var random = new Random(usedBytesMax);
        IdentityHashMap<ByteBuffer, ByteBuffer> parts = new IdentityHashMap<>();
        long usedBytes = 0;
        while (parts.size() < 1_000 && usedBytes < 4 * BLOCK) {
            byte[] content = new byte[1 + random.nextInt(usedBytesMax)];
            random.nextBytes(content);
            ByteBuffer buffer = memory.allocate(content.length, random.nextInt(1 << random.nextInt(22)));
            parts.put(memory.finish(buffer.put(0, content), content.length), ByteBuffer.wrap(content));
            usedBytes += content.length;
        }

        parts.forEach((part, content) -> assertThat(part).isEqualTo(content));
        assertThat(memory.capacityBytes()).isLessThan(3 * usedBytes + 2 * BLOCK);
        memory.free();
    }

    @Test
    void aReadKeepsItsBufferAfterTheFetchIsCancelled() {
        ByteBuffer reading = memory.allocate(BLOCK, BLOCK).put(0, (byte) 1);
        memory.free();

        var other = new FetchMemory(pool);
        other.finish(other.allocate(BLOCK, BLOCK).put(0, (byte) 2), 1);
        other.free();

        assertThat(reading.get(0)).isOne();
        memory.finish(reading, 0);
    }
}
