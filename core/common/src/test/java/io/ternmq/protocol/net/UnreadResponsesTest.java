package io.ternmq.protocol.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.embedded.EmbeddedChannel;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.protocol.limit.MemoryAccount;
import io.ternmq.protocol.limit.MemoryBudget;
import io.ternmq.protocol.limit.MemoryLimit;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class UnreadResponsesTest {
    private static final int RESPONSE_BYTES = 1 << 20;

    private final MemoryAccount memory = MemoryBudget.ofHeap().open(() -> 0);
    private final MemoryLimit port = new MemoryLimit(8 << 20, 8 << 20);
    private final MemoryLimit.Share share = port.newShare();
    private int readBytes;

    /** A socket that takes only what the test lets its client read. */
    private final EmbeddedChannel channel = new EmbeddedChannel() {
        @Override
        protected void doWrite(ChannelOutboundBuffer unsent) {
            unsent.removeBytes(readBytes);
            readBytes = 0;
        }
    };

    private final UnreadResponses unread =
            UnreadResponses.watch(channel, new UnreadResponses.Settings(memory, () -> 30_000), () -> "reader");

    @BeforeEach
    void freezeTime() {
        channel.freezeTime();
    }

    private void respond() {
        unread.hold(share, RESPONSE_BYTES);
        var _ = channel.writeAndFlush(Unpooled.wrappedBuffer(new byte[RESPONSE_BYTES]))
                .addListener(written -> unread.release(share, RESPONSE_BYTES));
    }

    /** Returns how many of the seconds the connection has survived. */
    private int pass(int seconds, int bytesPerSecond) {
        int passed = 0;
        for (; passed < seconds && channel.isOpen(); passed++) {
            readBytes = bytesPerSecond;
            channel.flush();
            channel.advanceTimeBy(1, TimeUnit.SECONDS);
            channel.runScheduledPendingTasks();
        }
        return passed;
    }

    @Test
    void aStoppedReaderIsDisconnectedAndReported() {
        respond();

        assertThat(pass(100, 0)).isEqualTo(31);
        assertThat(port.heldBytes()).isZero();
        assertThat(memory.limits().get(LimitKind.CONNECTION_STALL).hits()).isOne();
    }

    @Test
    void aSlowReaderStaysWhileNobodyWaitsForItsMemory() {
        respond();

        assertThat(pass(100, 10)).isEqualTo(100);
        assertThat(unread.isReadingSlowly()).isTrue();
    }

    @Test
    void aSlowReaderIsDisconnectedWhileOthersWaitForItsMemory() {
        respond();
        port.newShare().hold(1 << 20);
        pass(10, 10);

        assertThat(port.newShare().fits(6 << 20)).isFalse();

        assertThat(pass(100, 10)).isOne();
        assertThat(unread.hasTimedOut()).isTrue();
    }

    @Test
    void aSlowStreamStaysAlsoWhileMemoryIsScarce() {
        port.newShare().hold(8 << 20);
        var _ = channel.writeAndFlush(Unpooled.wrappedBuffer(new byte[RESPONSE_BYTES]));

        assertThat(pass(100, 10)).isEqualTo(100);
        assertThat(pass(100, 0)).isEqualTo(30);
    }

    @Test
    void aConnectionWithNothingUnreadHasNoTimer() {
        respond();
        pass(1, RESPONSE_BYTES);

        assertThat(channel.runScheduledPendingTasks()).isEqualTo(-1);
        assertThat(unread.unreadMs()).isZero();
    }

    @Test
    void aReaderOfSmallWritesStaysAlthoughItsBacklogGrows() {
        for (int second = 0; second < 100; second++) {
            for (int i = 0; i < 20; i++) {
                var _ = channel.writeAndFlush(Unpooled.wrappedBuffer(new byte[100]));
            }
            assertThat(pass(1, 100)).isOne();
        }

        assertThat(pass(100, 0)).isEqualTo(30);
    }

    @Test
    void unsentBytesAreCountedOnBothSidesOfTheWaterMarks() {
        var unused = channel.writeAndFlush(Unpooled.wrappedBuffer(new byte[1_000]));
        long eachBytes = WriteProgress.unsentBytes(channel); // includes Netty's overhead
        for (int i = 1; i < 100; i++) {
            unused = channel.writeAndFlush(Unpooled.wrappedBuffer(new byte[1_000]));
        }
        assertThat(channel.isWritable()).isFalse();

        for (int left = 100; left >= 0; left--) {
            assertThat(WriteProgress.unsentBytes(channel)).isEqualTo(left * eachBytes);
            pass(1, 1_000);
        }
    }
}
