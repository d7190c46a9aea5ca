package io.ternmq.log.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.log.LogFixture;
import io.ternmq.log.LogReader.ReadStatus;
import io.ternmq.log.ReadScratch;
import org.junit.jupiter.api.Test;

class MisdirectedEntryTest {
    @Test
    void anEntryThatPointsToAnotherCachedRecordIsReportedAsCorrupt() {
        var fixture = new LogFixture(1).open();
        fixture.log.cache().limitTo(() -> 1 << 20);
        assertThat(fixture.log.cache().offers(0)).isFalse();
        fixture.send(0, 7);
        long other = fixture.send(0, 8);
        var entries = new IndexEntries(1);
        assertThat(fixture.log.queues().copyOne(0, 0, entries)).isTrue();
        int size = entries.indexedSize(0);
        int crc = entries.crc(0);
        entries.truncate(0);
        entries.add(other, size, crc, 0);

        try (var scratch = ReadScratch.forEventLoop()) {
            assertThat(fixture.log.reader().readEntry(entries, 0, (buffer, index, length, offset) -> true, scratch))
                    .isEqualTo(ReadStatus.DAMAGED);
        }
        assertThat(fixture.reports).hasSize(1);
    }
}
