package io.ternmq.jdbc.consume;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.jdbc.message.MessageRow;
import io.ternmq.jdbc.sql.ClaimNote;
import io.ternmq.protocol.message.PropertyNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

class ProgressTest {

    private static final long LEASE_MS = 30_000;

    private long nowMs = 1_000_000;

    @Test
    void handsOutWhatWasReadOnceItsMarkIsNoted() {
        Progress progress = begun(4);
        assertThat(progress.take(8, nowMs, LEASE_MS, ProgressTest::all, false)).isEmpty();
        assertThat(progress.isAtMark()).isTrue();

        note(progress);
        assertThat(positions(progress.take(8, nowMs, LEASE_MS, ProgressTest::all, false)))
                .containsExactly(0L, 1L, 2L, 3L);
        assertThat(progress.take(8, nowMs, LEASE_MS, ProgressTest::all, false)).isEmpty();
    }

    @Test
    void isDoneUpToTheFirstThatIsNot() {
        Progress progress = noted(4);
        List<Progress.Taken> taken = progress.take(8, nowMs, LEASE_MS, ProgressTest::all, false);
        progress.done(taken.get(1).row().pos());
        progress.done(taken.get(2).row().pos());
        assertThat(progress.done()).isZero();
        progress.done(taken.get(0).row().pos());
        assertThat(progress.done()).isEqualTo(3);
    }

    @Test
    void handsOutAgainWhatNobodyAnsweredInTime() {
        Progress progress = noted(1);
        Progress.Taken first =
                progress.take(1, nowMs, LEASE_MS, ProgressTest::all, false).get(0);
        nowMs += LEASE_MS;
        Progress.Taken second =
                progress.take(1, nowMs, LEASE_MS, ProgressTest::all, false).get(0);
        assertThat(second.attempt()).isEqualTo(2);
        assertThat(progress.held(0, first.lease())).as("who is late").isNull();
        assertThat(progress.held(0, second.lease())).isNotNull();
    }

    @Test
    void countsWhatNobodyWantsAsDone() {
        Progress progress = noted(3);
        assertThat(positions(progress.take(8, nowMs, LEASE_MS, row -> row.pos() == 2, false)))
                .containsExactly(2L);
        assertThat(progress.done()).isEqualTo(2);
    }

    @Test
    void aFailureHoldsUpItsOrderingGroupOnly() {
        Progress progress = noted("a", "a", "b", "a", "b");
        List<Progress.Taken> ofA = progress.take(8, nowMs, LEASE_MS, ProgressTest::all, true);
        assertThat(positions(ofA)).containsExactly(0L, 1L, 3L);
        assertThat(positions(progress.take(8, nowMs, LEASE_MS, ProgressTest::all, true)))
                .containsExactly(2L, 4L);

        progress.putBack(progress.open(0), nowMs + 1_000, 1);
        progress.putBack(progress.open(1), 0, 0);
        progress.putBack(progress.open(3), 0, 0);
        assertThat(progress.take(8, nowMs, LEASE_MS, ProgressTest::all, true)).isEmpty();
        nowMs += 1_000;
        assertThat(positions(progress.take(8, nowMs, LEASE_MS, ProgressTest::all, true)))
                .containsExactly(0L, 1L, 3L);
    }

    @Test
    void whoTakesOverLeavesAloneWhatMayBeInSomebodysHands() {
        Progress crashed = noted(6);
        crashed.take(2, nowMs, LEASE_MS, ProgressTest::all, false);
        ClaimNote last = note(crashed); // 0 and 1 are in hand, nothing else was handed out by then
        crashed.take(2, nowMs, LEASE_MS, ProgressTest::all, false);

        Progress next = new Progress(last, 0, 6, nowMs);
        assertThat(next.done()).isZero();
        assertThat(next.missing(nowMs, 10, false)).isEmpty();
        assertThat(next.wanted(100)).isEqualTo(6);
        assertThat(next.missing(nowMs + LEASE_MS, 10, false)).hasSize(6);
    }

    @Test
    void messagesThatArriveAfterACrashDoNotWaitForALease() {
        Progress crashed = begun(2);
        assertThat(crashed.take(2, nowMs, LEASE_MS, ProgressTest::all, false)).isEmpty();
        ClaimNote last = note(crashed);
        assertThat(crashed.take(2, nowMs, LEASE_MS, ProgressTest::all, false)).hasSize(2);

        Progress next = new Progress(last, 0, 100, nowMs);
        assertThat(next.wanted(100)).isEqualTo(2);
        assertThat(next.missing(nowMs + LEASE_MS - 1, 10, false)).isEmpty();
        assertThat(next.missing(nowMs + LEASE_MS, 10, false)).hasSize(2);
    }

    @Test
    void theMarkOfABusyPartitionRunsAheadUntilTheTrafficStops() {
        Progress progress = noted(200);
        progress.take(200, nowMs, LEASE_MS, ProgressTest::all, false);
        nowMs += 1_000;
        assertThat(note(progress).mark()).isEqualTo(300);
        nowMs += 1_000;
        assertThat(note(progress).mark()).isEqualTo(200);
        assertThat(progress.toNote(nowMs, 500)).isNull();
    }

    @Property(tries = 100, seed = "30")
    void nothingIsDeliveredBeyondTheStoredMark(@ForAll long seed) {
        Random random = new Random(seed);
        Progress progress = begun(0);
        Progress.Noting storing = null;
        long storedMark = 0;
        for (int step = 0; step < 200; step++) {
            nowMs += random.nextInt(300);
            long from = progress.wanted(512);
            if (from >= 0 && random.nextInt(4) == 0) {
                progress.read(from, rows(from, new String[1 + random.nextInt(60)]));
            }
            if (storing == null) {
                storing = progress.toNote(nowMs, 500);
                storedMark = storing == null
                        ? storedMark
                        : Math.min(storedMark, storing.note().mark());
            } else if (random.nextBoolean()) {
                storedMark = storing.note().mark();
                progress.noted(storing);
                storing = null;
            }
            for (Progress.Taken each : progress.take(random.nextInt(30), nowMs, LEASE_MS, ProgressTest::all, false)) {
                assertThat(each.row().pos()).isLessThan(storedMark);
                progress.done(each.row().pos());
            }
        }
        assertThat(progress.done()).isPositive();
    }

    @Test
    void whoIsGivenAPartitionGoesOnAtOnce() {
        Progress giving = noted(6);
        List<Progress.Taken> taken = giving.take(3, nowMs, LEASE_MS, ProgressTest::all, false);
        giving.done(taken.get(0).row().pos());
        giving.done(taken.get(2).row().pos());

        Progress next = new Progress(giving.last().note(), 0, 6, nowMs);
        assertThat(next.done()).isEqualTo(1);
        assertThat(next.wanted(100)).isEqualTo(3);
        assertThat(next.missing(nowMs, 10, false)).isEmpty();
        assertThat(next.missing(nowMs + LEASE_MS, 10, false))
                .extracting(message -> message.pos)
                .containsExactly(1L);
    }

    @Test
    void aFailoverThatLostCommitsPutsItAtTheEnd() {
        Progress next = new Progress(new ClaimNote(1, 1, 1, 90, 400, "95/60000 90+2@5*1"), 0, 50, nowMs);
        assertThat(next.done()).isEqualTo(50);
        assertThat(next.wanted(100)).isEqualTo(50);
    }

    @Test
    void whatRetentionTookIsPassedOver() {
        Progress progress = begun(0);
        progress.read(0, rows(7, "", ""));
        note(progress);
        assertThat(positions(progress.take(8, nowMs, LEASE_MS, ProgressTest::all, false)))
                .containsExactly(7L, 8L);
    }

    private static boolean all(MessageRow row) {
        return true;
    }

    private Progress begun(int count) {
        Progress progress = new Progress(new ClaimNote(1, 1, 1, 0, 0, ""), 0, 0, nowMs);
        if (count > 0) {
            progress.read(0, rows(0, new String[count]));
        }
        return progress;
    }

    private Progress noted(int count) {
        return noted(new String[count]);
    }

    private Progress noted(String... orderingGroups) {
        Progress progress = begun(0);
        progress.read(0, rows(0, orderingGroups));
        note(progress);
        return progress;
    }

    private ClaimNote note(Progress progress) {
        Progress.Noting noting = progress.toNote(nowMs, 500);
        progress.noted(noting);
        return noting.note();
    }

    private static List<MessageRow> rows(long from, String... orderingGroups) {
        List<MessageRow> rows = new ArrayList<>();
        for (String group : orderingGroups) {
            Map<String, String> properties = group == null ? Map.of() : Map.of(PropertyNames.SHARDING_KEY, group);
            rows.add(new MessageRow(from + rows.size(), "id", 0, 0, properties, new byte[1]));
        }
        return rows;
    }

    private static List<Long> positions(List<Progress.Taken> taken) {
        return taken.stream().map(each -> each.row().pos()).toList();
    }
}
