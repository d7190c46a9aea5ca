package io.ternmq.log.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.log.LogSettings;
import io.ternmq.log.fault.LogFailureLatch;
import io.ternmq.log.fault.LogListener;
import io.ternmq.log.storage.FaultyDisk;
import io.ternmq.log.storage.OpenMode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

class DiskSpaceGuardTest {
    private final LogSettings settings = LogSettings.defaults();
    private final SegmentFiles files = new SegmentFiles(new FaultyDisk(1).root(), settings.segmentBytes());
    private final DiskSpaceGuard guard = new DiskSpaceGuard(
            files,
            new LogFailureLatch(LogListener.NO_OP),
            () -> true,
            settings.reserveBytes(),
            settings.zeroFillAheadBytes(),
            () -> 0,
            LogListener.NO_OP);

    @Test
    void asksForPreallocationAsSoonAsOneStepIsDue() throws IOException {
        resume(0, settings.zeroFillAheadBytes());
        assertThat(guard.needsPreallocation()).isFalse();

        resume(1, settings.zeroFillAheadBytes());
        assertThat(guard.needsPreallocation()).isTrue();
    }

    @Test
    void asksAtTheEndOfASegmentOnlyUntilTheSpareIsReady() throws IOException {
        resume(settings.segmentBytes() - 1, settings.segmentBytes());
        assertThat(guard.needsPreallocation()).isTrue();

        files.spare().prepare(ByteBuffer.allocate(1), 1);
        assertThat(guard.needsPreallocation()).isFalse();
    }

    private void resume(long end, long filledEnd) throws IOException {
        files.resume(List.of(new Segment(0, files.directory().open(Segment.name(0), OpenMode.CREATE), end, filledEnd)));
    }
}
