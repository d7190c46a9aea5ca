package io.ternmq.runtime.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ternmq.Partition;
import io.ternmq.engine.OffsetRange;
import io.ternmq.runtime.StandInEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalOffsetsTest {

    private static final Partition FIRST = new Partition("orders", "a", 0);
    private static final Partition OTHER = new Partition("refunds", "a", 0);
    private static final Duration LONG = Duration.ofSeconds(25);

    @TempDir
    Path folder;

    private Path file;
    private OffsetRange range = new OffsetRange(3, 100);

    private final StandInEngine engine = new StandInEngine() {
        @Override
        public CompletableFuture<OffsetRange> range(Partition partition) {
            return CompletableFuture.completedFuture(range);
        }
    };

    @BeforeEach
    void name() {
        file = folder.resolve("offsets");
    }

    @Test
    void savedOffsetsAreLoadedByTheNextInstance() {
        assertThat(opened().commit(Map.of(FIRST, 42L), Map.of())).succeedsWithin(LONG);
        assertThat(opened().find(FIRST)).isCompletedWithValue(OptionalLong.of(42));
        assertThat(opened().find(OTHER)).isCompletedWithValue(OptionalLong.empty());
    }

    @Test
    void sharedFileKeepsOtherConsumersOffsets() {
        LocalOffsets one = opened();
        LocalOffsets other = opened();
        assertThat(one.commit(Map.of(FIRST, 5L), Map.of())).succeedsWithin(LONG);
        assertThat(other.commit(Map.of(OTHER, 6L), Map.of())).succeedsWithin(LONG);
        assertThat(file).hasContent("5 orders/a/0\n6 refunds/a/0\n");
    }

    @Test
    void anOffsetBehindTheEndIsOneOfAnEarlierTopic() {
        assertThat(opened().commit(Map.of(FIRST, 42L), Map.of())).succeedsWithin(LONG);
        range = new OffsetRange(0, 42);
        assertThat(opened().find(FIRST)).isCompletedWithValue(OptionalLong.of(42));
        range = new OffsetRange(0, 41);
        assertThat(opened().find(FIRST)).isCompletedWithValue(OptionalLong.of(0));
    }

    @Test
    void aFileThatIsNoneIsRefusedByItsLine() throws IOException {
        Files.writeString(file, "12 orders/a/0\nnonsense\n");
        assertThatThrownBy(this::opened)
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("line 2")
                .hasMessageContaining("'nonsense'");
    }

    @Test
    void aFolderThatHasGoneIsAnErrorOfKeeping() throws IOException {
        Path sub = Files.createDirectory(folder.resolve("sub"));
        LocalOffsets offsets = new LocalOffsets(engine, new OffsetsFile(sub.resolve("offsets")));
        Files.delete(sub);
        assertThat(offsets.commit(Map.of(FIRST, 1L), Map.of())).failsWithin(LONG);
    }

    /** It may be a thread that other connections wait for. */
    @Test
    void savingOffsetsDoesNotBlockOnTheDisk() throws Exception {
        LocalOffsets offsets = opened();
        CountDownLatch asked = new CountDownLatch(1);
        synchronized (OffsetsFile.LOCK) {
            new Thread(() -> {
                        var _ = offsets.commit(Map.of(FIRST, 1L), Map.of());
                        asked.countDown();
                    })
                    .start();
            assertThat(asked.await(LONG.toSeconds(), TimeUnit.SECONDS)).isTrue();
        }
        await().atMost(Duration.ofSeconds(25))
                .untilAsserted(() -> assertThat(file).hasContent("1 orders/a/0\n"));
    }

    private LocalOffsets opened() {
        return new LocalOffsets(engine, new OffsetsFile(file));
    }
}
