package io.ternmq.log.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

class FaultyDiskTest {
    private static final int WRITES = 50_000;

    @Test
    void fsyncedWritesOfTwoThreadsSurviveACrash() throws Exception {
        var disk = new FaultyDisk(1);
        StorageFile file = disk.root().open("file", OpenMode.CREATE);
        disk.root().fsync();
        var other = new FutureTask<>(() -> fillEveryOtherByte(file, 1));
        new Thread(other).start();

        int written = fillEveryOtherByte(file, 0) + other.get();
        disk.crash();

        ByteBuffer stored = ByteBuffer.allocate(written);
        disk.root().open("file", OpenMode.READ).read(stored, 0);
        assertThat(stored.array()).doesNotContain(0);
    }

    private static int fillEveryOtherByte(StorageFile file, int first) throws IOException {
        for (int i = 0; i < WRITES; i++) {
            file.write(ByteBuffer.wrap(new byte[] {1}), first + 2L * i);
            file.fsync();
        }
        return WRITES;
    }
}
