package io.ternmq.runtime.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.Filter;
import io.ternmq.Partition;
import io.ternmq.StartAt;
import io.ternmq.engine.MemberOptions;
import io.ternmq.engine.OffsetRange;
import io.ternmq.protocol.receive.Ordering;
import io.ternmq.runtime.StandInEngine;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LatestStartTest {

    private static final Partition ORDERS = new Partition("orders", "a", 0);
    private static final MemberOptions LATEST = new MemberOptions(
            "billing",
            MemberOptions.Mode.LEASED,
            Map.of("orders", Filter.all()),
            Ordering.NONE,
            Optional.empty(),
            StartAt.LATEST);

    private final Map<Partition, Long> kept = new HashMap<>();
    private long end = 7;
    private final StandInEngine engine = new StandInEngine() {
        @Override
        public CompletableFuture<OffsetRange> range(Partition partition) {
            return CompletableFuture.completedFuture(new OffsetRange(0, end));
        }

        @Override
        public CompletableFuture<OptionalLong> committed(String group, Partition partition) {
            Long offset = kept.get(partition);
            return CompletableFuture.completedFuture(offset == null ? OptionalLong.empty() : OptionalLong.of(offset));
        }

        @Override
        public CompletableFuture<Void> commit(String group, Map<Partition, Long> offsets) {
            kept.putAll(offsets);
            return CompletableFuture.allOf();
        }
    };

    @BeforeEach
    void onePartition() {
        engine.partitions(CompletableFuture.completedFuture(List.of(ORDERS)));
    }

    @Test
    void skipsExistingMessagesButNotThoseSentDuringStartup() {
        CompletableFuture<Void> started = LatestStart.skipExisting(engine, LATEST, Duration.ofSeconds(1));
        end = 9;
        assertThat(started).isNotDone();
        engine.scheduled.remove().run();
        assertThat(started).isCompleted();
        assertThat(kept).containsEntry(ORDERS, 7L);
    }

    @Test
    void keepsAnOffsetThatAnotherMemberHasJustCommitted() {
        CompletableFuture<Void> started = LatestStart.skipExisting(engine, LATEST, Duration.ofSeconds(1));
        kept.put(ORDERS, 0L);
        engine.scheduled.remove().run();
        assertThat(started).isCompleted();
        assertThat(kept).containsEntry(ORDERS, 0L);
    }

    @Test
    void anEmptyTopicNeedsNoWaiting() {
        end = 0;
        assertThat(LatestStart.skipExisting(engine, LATEST, Duration.ofSeconds(1)))
                .isCompleted();
        assertThat(kept).containsEntry(ORDERS, 0L);
    }
}
