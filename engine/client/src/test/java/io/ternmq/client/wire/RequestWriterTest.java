package io.ternmq.client.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RequestWriterTest {

    private static final int LARGE_BYTES = 50_000;

    private final UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(true);
    private final RequestWriter writer = new RequestWriter(allocator, null, null);

    @AfterEach
    void nothingLeaks() {
        writer.release();
        assertThat(allocator.metric().usedDirectMemory()).isZero();
    }

    @Test
    void aLargeBufferIsReusedOnlyAfterItWasWritten() {
        ByteBuf first = written(LARGE_BYTES);
        byte[] frame = ByteBufUtil.getBytes(first);
        ByteBuf second = written(LARGE_BYTES);
        assertThat(second).isNotSameAs(first);

        first.skipBytes(frame.length).release();
        ByteBuf third = written(LARGE_BYTES);

        assertThat(third).isSameAs(first);
        assertThat(ByteBufUtil.getBytes(third)).isEqualTo(frame);
        second.release();
        third.release();
    }

    @Test
    void aBufferThatIsBeingWrittenOutlivesTheWritersReference() {
        ByteBuf pending = written(LARGE_BYTES);

        writer.releaseReusable();

        assertThat(pending.release()).isTrue();
    }

    @Test
    void theNumberOfKeptBuffersIsLimited() {
        List<ByteBuf> all =
                Stream.generate(() -> written(LARGE_BYTES)).limit(20).toList();

        all.forEach(ByteBuf::release);

        assertThat(all.stream().filter(each -> each.refCnt() > 0).count()).isEqualTo(8);
    }

    @Test
    void smallHugeGrownAndOneWayBuffersAreNotKept() {
        assertThat(written(100).release()).isTrue();
        assertThat(written(1 << 20).release()).isTrue();
        assertThat(written(LARGE_BYTES, 1 << 20).release()).isTrue();
        writer.next(1, true);
        assertThat(written(LARGE_BYTES).release()).isTrue();
    }

    private ByteBuf written(int... bodyBytes) {
        for (int bytes : bodyBytes) {
            writer.begin(310).end(new byte[bytes]);
        }
        return Objects.requireNonNull(writer.detach());
    }
}
