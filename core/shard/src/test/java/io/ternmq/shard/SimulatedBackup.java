package io.ternmq.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.log.LogPin;
import io.ternmq.log.LogSettings;
import io.ternmq.log.recovery.LogAssembler;
import io.ternmq.log.storage.FaultyDisk;
import io.ternmq.shard.ShardSettings.Flush;
import java.io.IOException;
import org.agrona.concurrent.EpochClock;

/** Restores a pinned log onto a new disk, from the same files as a backup and a restore would. */
final class SimulatedBackup {
    private static final int READ_BYTES = 1 << 16;

    private SimulatedBackup() {}

    /** @param untilMs the restore point, as a time of the log */
    static ShardLog restore(LogPin pin, long untilMs, LogSettings settings, EpochClock clock) throws IOException {
        assertThat(pin.bases().get(0).timeMs()).as("the earliest restore point").isLessThanOrEqualTo(untilMs);
        LogPin.Base base = pin.bases().stream()
                .filter(each -> each.timeMs() <= untilMs)
                .reduce((older, newer) -> newer)
                .orElseThrow();
        var disk = new FaultyDisk(0);
        try (var files = new LogAssembler(disk.root(), untilMs)) {
            if (base.position() > 0) {
                files.beginCheckpoint(base.position());
                files.appendCheckpoint(pin.readCheckpoint(base.position(), 0, (int) base.bytes()));
            }
            boolean goesOn = true;
            for (LogPin.Extent extent : pin.extents()) {
                boolean isNeeded = !base.deleted().covers(extent.begin(), extent.end());
                for (long at = extent.begin(); goesOn && isNeeded && at < extent.end(); ) {
                    byte[] bytes = pin.read(at, READ_BYTES).bytes();
                    goesOn = files.appendEntries(pin.logId(), at, bytes, at == extent.begin());
                    at += bytes.length;
                }
            }
            files.finish(pin.logId());
        }
        return ShardLog.open(
                ShardSettings.of(settings.withoutBackgroundThread(0), Flush.SYNC),
                disk.root(),
                clock,
                ShardListener.NO_OP);
    }
}
