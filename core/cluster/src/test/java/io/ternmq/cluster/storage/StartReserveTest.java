package io.ternmq.cluster.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.log.storage.FaultyDisk;
import io.ternmq.log.storage.LogDirectory;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class StartReserveTest {
    @Test
    void eachStartOnAFullDiskGetsSpaceAndTheNextOneWithRoomRestoresTheReserve() throws IOException {
        var disk = new FaultyDisk(1);
        LogDirectory directory = disk.root();
        StartReserve.fill(directory);
        long fullBytes = disk.size(StartReserve.NAME);
        StartReserve.release(directory);
        assertThat(disk.size(StartReserve.NAME)).isEqualTo(fullBytes);

        for (int start = 0; start < StartReserve.STARTS_MAX; start++) {
            disk.capacity(disk.usedBytes());
            StartReserve.release(directory);
            StartReserve.fill(directory);
            assertThat(directory.usableBytes()).isEqualTo(StartReserve.START_BYTES);
        }

        disk.capacity(2 * ShardFiles.FREE_BYTES_MIN);
        StartReserve.fill(directory);
        assertThat(disk.size(StartReserve.NAME)).isEqualTo(fullBytes);
    }
}
