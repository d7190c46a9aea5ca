package io.ternmq.log.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.log.LogFixture;
import io.ternmq.log.entry.EntryLayout;
import io.ternmq.log.fault.LogOpenException;
import io.ternmq.log.segment.Segment;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What becomes of a log when one of its files is taken away or cut. */
class MissingFileTest {
    private static final int COUNT = 100;
    private static final String MISSING = "a segment file is missing or truncated";

    private final LogFixture fixture = new LogFixture(1).open();

    @Test
    void aMissingSegmentIsReportedOnceAtOpen() {
        String lost = loseAFile(2);
        assertThat(fixture.reports)
                .singleElement()
                .asString()
                .contains("damaged " + Segment.begin(lost) + "+", MISSING);
        List<Long> left = fixture.messages(0);
        assertThat(left).hasSizeBetween(COUNT - 20, COUNT - 10).startsWith(0L).endsWith(COUNT - 1L);
        assertThat(fixture.messages(0)).isEqualTo(left);
        assertThat(fixture.log.corruptionCount()).isEqualTo(1);
        assertThat(fixture.reports).hasSize(1);
    }

    @Test
    void filesThatEndBeforeTheCheckpointAreReportedAtEveryStart() {
        for (int i = 0; i < 10; i++) {
            var _ = fixture.send(0, i);
        }
        long end = fixture.log.end().position();
        assertThat(fixture.checkpoint()).isTrue();
        fixture.close().disk.truncate("log/" + Segment.name(0), 100);

        for (int start = 0; start < 2; start++) {
            assertThat(fixture.open().log.recoveryReport().missingBytes()).isEqualTo(end - 100);
            fixture.maintain();
            fixture.close();
        }
    }

    @Test
    void aMissingFirstSegmentIsReported() {
        loseAFile(0);
        assertThat(fixture.reports).singleElement().asString().contains("damaged 0+", MISSING);
        assertThat(fixture.messages(0)).hasSizeBetween(COUNT - 20, COUNT - 10).endsWith(COUNT - 1L);
    }

    @Test
    void leavesTheMessagesOfOtherFilesToAnIndexThatIsMadeAnew() {
        fixture.settings = fixture.settings.withScrub(0);
        loseAFile(2);
        List<Long> left = fixture.messages(0);
        fixture.kill();
        fixture.disk.paths().stream().filter(path -> path.startsWith("index/")).forEach(fixture.disk::lose);
        fixture.open();
        assertThat(fixture.log.recoveryReport().indexRebuilt()).isTrue();
        assertThat(fixture.messages(0)).isEqualTo(left);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 8, 9, 100, 1_024})
    void doesNotEndTheScrub(int mebibytesPerSecond) {
        fixture.close();
        fixture.settings = fixture.settings.withScrub(mebibytesPerSecond * 1024 * 1024);
        fixture.open();
        loseAFile(2);
        fixture.disk.flipBit(files().get(4), EntryLayout.HEADER_BYTES + 90, 3);
        for (int i = 0; i < 10; i++) {
            fixture.clock.advance(10_000);
            fixture.maintain();
        }
        assertThat(fixture.reports).hasSize(2).last().asString().contains("checksum");
    }

    @Test
    void isShownInADump() throws IOException {
        loseAFile(2);
        List<String> seen = new ArrayList<>();
        try (LogDump dump = LogDump.open(fixture.disk.root())) {
            dump.visit(0, new RecordingDumpVisitor(seen));
        }
        assertThat(seen).containsOnlyOnce("damaged").contains("message 0", "message " + (COUNT - 1));
    }

    @Test
    void aLogWithoutSegmentsIsRejectedWithRestoreAdvice() {
        fixture.send(0, 1, 1000);
        fixture.checkpoint();
        fixture.close();
        files().forEach(fixture.disk::lose);
        assertThatThrownBy(fixture::open)
                .isInstanceOf(LogOpenException.class)
                .hasMessageContaining("no file in the directory 'log'")
                .hasMessageContaining("restore that directory's files");
    }

    @Test
    void aDirectoryOfEmptyFilesIsNotOpenedAsANewLog() {
        fixture.send(0, 1, 1000);
        fixture.checkpoint();
        fixture.close();
        fixture.disk.paths().forEach(path -> fixture.disk.truncate(path, 0));
        assertThatThrownBy(fixture::open)
                .isInstanceOf(LogOpenException.class)
                .hasMessageContaining("empty")
                .hasMessageContaining("backup");
    }

    /** Opens the log without one of its files. @return the file's name */
    private String loseAFile(int number) {
        for (long i = 0; i < COUNT; i++) {
            fixture.send(0, i, 1000);
        }
        fixture.checkpoint();
        fixture.kill();
        String path = files().get(number);
        fixture.disk.lose(path);
        fixture.open();
        return path.substring("log/".length());
    }

    private List<String> files() {
        return fixture.disk.paths().stream()
                .filter(path -> path.startsWith("log/0"))
                .sorted()
                .toList();
    }
}
