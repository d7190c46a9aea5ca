package io.ternmq.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.log.entry.EntryLayout;
import io.ternmq.log.fault.DivergentEntryException;
import io.ternmq.log.segment.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

/** Replicated entries at positions that the log already has. */
class ReplicatedEntryTest {
    private final LogFixture follower = withMessages(0, 5);

    @Test
    void identicalEntriesAreSkipped() throws IOException {
        LogEnd before = follower.log.end();
        ByteBuffer entries = entries(withMessages(0, 2));

        assertThat(follower.log.appendReplicated(entries)).isTrue();

        assertThat(entries.hasRemaining()).isFalse();
        assertThat(follower.log.end()).isEqualTo(before);
    }

    @Test
    void entriesOfAnotherHistoryAreRejected() throws IOException {
        ByteBuffer entries = entries(withMessages(100, 2));

        assertThatThrownBy(() -> follower.log.appendReplicated(entries))
                .isInstanceOf(DivergentEntryException.class)
                .hasMessageContaining("entry at 0: differs");
    }

    @Test
    void whereTheLocalEntryIsCorruptOnlyAnOlderEntryIsSkipped() throws IOException {
        follower.disk.flipBit("log/" + Segment.name(0), EntryLayout.CHECKSUM, 0);
        LogFixture later = new LogFixture(2).open();
        later.clock.advance(1);
        var _ = later.send(0, 0);
        ByteBuffer newer = entries(later);

        assertThat(follower.log.appendReplicated(entries(withMessages(0, 2)))).isTrue();
        assertThatThrownBy(() -> follower.log.appendReplicated(newer)).isInstanceOf(DivergentEntryException.class);
    }

    private static LogFixture withMessages(long first, int count) {
        LogFixture fixture = new LogFixture(1).open();
        for (int i = 0; i < count; i++) {
            var _ = fixture.send(0, first + i);
        }
        return fixture;
    }

    private static ByteBuffer entries(LogFixture fixture) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(16 * 1024);
        assertThat(fixture.log.copyBytes(0, bytes)).isZero();
        return bytes.flip();
    }
}
