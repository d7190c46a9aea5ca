package io.ternmq.shard.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.shard.record.HandOutMarked;
import io.ternmq.shard.record.InFlightMessage;
import io.ternmq.shard.record.LeasesChanged;
import io.ternmq.shard.record.LeasesNoted;
import io.ternmq.shard.record.QueueLeaseState;
import io.ternmq.shard.record.RecordInput;
import io.ternmq.shard.record.RecordOutput;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

class LeaseTableTest {
    private static final long NOW_MS = 1_700_000_000_000L;

    private final LeaseTable table = new LeaseTable();

    private static QueueLeaseState standing(long nextOffset, long markOffset, InFlightMessage... open) {
        return new QueueLeaseState("billing", "orders", 0, nextOffset, markOffset, 30_000, List.of(open));
    }

    private static List<QueueLeaseState> all(LeaseTable table) {
        List<QueueLeaseState> all = new ArrayList<>();
        table.forEach(all::add);
        return all;
    }

    @Test
    void aMarkLeavesWhereNewMessagesBegin() {
        InFlightMessage open = InFlightMessage.held(3, 1, NOW_MS);
        table.apply(new LeasesNoted(standing(100, 100, open)));
        table.apply(new HandOutMarked(standing(3, 1_124)));
        assertThat(all(table)).containsExactly(standing(100, 1_124, open));
    }

    @Test
    void aChangeNamesOnlyWhatIsNewOrDone() {
        InFlightMessage delayed = new InFlightMessage(7, 2, NOW_MS);
        table.apply(new LeasesNoted(standing(10, 10, InFlightMessage.held(3, 1, 0), delayed)));
        table.apply(new LeasesChanged(standing(12, 12, InFlightMessage.held(11, 1, NOW_MS)), List.of(3L)));
        assertThat(all(table)).containsExactly(standing(12, 12, delayed, InFlightMessage.held(11, 1, NOW_MS)));
        table.apply(new LeasesChanged(standing(12, 12), List.of(7L, 11L)));
        assertThat(all(table)).isEmpty();
    }

    /** Any order of hand-outs and ends, over checkpoints. */
    @Property(tries = 200, seed = "1")
    void holdsWhatTheRecordsSay(@ForAll long seed) {
        Random random = new Random(seed);
        LeaseTable now = new LeaseTable();
        Map<Long, InFlightMessage> expected = new TreeMap<>();
        for (int i = 0; i < 50; i++) {
            InFlightMessage message = new InFlightMessage(
                    random.nextInt(40), random.nextInt(70_000), (random.nextLong() >> 17) % (1L << 46));
            InFlightMessage kept = new InFlightMessage(
                    message.offset(),
                    Math.min(message.attempts(), InFlightMessageMap.ATTEMPTS_MAX),
                    message.visibleMs());
            long closed = random.nextInt(40);
            expected.put(message.offset(), kept);
            expected.remove(closed);
            now.apply(new LeasesChanged(standing(100, 200, message), List.of(closed)));
            if (random.nextInt(10) == 0) {
                now = restored(now);
            }
        }
        assertThat(all(now))
                .containsExactly(standing(100, 200, expected.values().toArray(InFlightMessage[]::new)));
        assertThat(now.inFlightCount()).isEqualTo(expected.size());
    }

    private static LeaseTable restored(LeaseTable table) {
        LeaseTable restored = new LeaseTable();
        for (int bucket = 0; bucket < StateBuckets.COUNT; bucket++) {
            RecordOutput out = new RecordOutput();
            table.write(bucket, out);
            restored.restore(new RecordInput(out.buffer(), 0, out.length()));
        }
        return restored;
    }
}
