package io.ternmq.log.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.log.LogFixture;
import io.ternmq.log.segment.Segment;
import io.ternmq.log.storage.OpenMode;
import io.ternmq.log.storage.StorageFile;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class SegmentPreallocatorTest {

    private static final int MIB = 1 << 20;

    private final LogFixture fixture = new LogFixture(1);

    @Test
    void pausesWhileTheLogGrowsFast() throws IOException {
        fixture.settings = fixture.settings.withSizes(64 * MIB, MIB, 2_048);
        fixture.open();

        assertThat(zerosAfterWriting(0, 1)).isPositive();
        assertThat(zerosAfterWriting(2 * MIB, 1_000)).isZero();
        assertThat(zerosAfterWriting(4 * MIB, 10)).isPositive();
        assertThat(zerosAfterWriting(4 * MIB, 1_000)).isZero();
        assertThat(zerosAfterWriting(14 * MIB, 50)).isZero();
        assertThat(zerosAfterWriting(0, 1)).isPositive();
    }

    /** Returns the preallocated bytes after a fifth of a second of writing. */
    private long zerosAfterWriting(int bytes, int messagesPerFsync) throws IOException {
        long end = fixture.log.endPosition() + bytes;
        while (fixture.log.endPosition() < end) {
            fixture.log.beginBatch(fixture.clock.time());
            fixture.log.beginCommand();
            for (int i = 0; i < messagesPerFsync; i++) {
                var _ = fixture.append(0, i, 1_000);
            }
            fixture.log.endCommand();
            fixture.commit();
        }
        fixture.clock.advance(200);
        fixture.maintain();
        try (StorageFile file = fixture.disk.root().child(Segment.DIRECTORY).open(Segment.name(0), OpenMode.WRITE)) {
            return file.size() - fixture.log.endPosition();
        }
    }
}
