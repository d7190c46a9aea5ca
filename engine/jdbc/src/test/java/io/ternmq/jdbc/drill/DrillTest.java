package io.ternmq.jdbc.drill;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ternmq.jdbc.server.DatabaseKind;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A short drill in every build; {@code bench/drill} makes it long, with processes and a disk that can be full. */
class DrillTest {

    private static final long SECONDS = Long.getLong("ternmq.drill.seconds", 0);
    private static final long SEED = Long.getLong("ternmq.drill.seed", 1);
    private static final String DISK = System.getProperty("ternmq.drill.disk", "");
    private static final String DATABASE = System.getProperty("ternmq.drill.database", "");
    private static final Duration SHORT = Duration.ofMillis(300);
    private static final Duration LONG = Duration.ofSeconds(4);

    @ParameterizedTest
    @EnumSource(value = DatabaseKind.class, mode = EnumSource.Mode.EXCLUDE, names = "PGBOUNCER")
    void noOrderIsLostOrBookedTwiceWhateverHappensToTheDatabase(DatabaseKind kind) throws Exception {
        assumeTrue(DATABASE.isEmpty() || kind.name().equalsIgnoreCase(DATABASE), "only " + DATABASE);
        if (SECONDS == 0) {
            try (Drill drill = new Drill(kind, null, false, SEED)) {
                drill.happen(Fault.quick(kind), SHORT);
                assertThat(drill.mistakes()).isEmpty();
            }
            return;
        }
        if (!DISK.isEmpty()) {
            repeat(kind, Path.of(DISK), Set.of(Fault.DISK_FULL), SECONDS / 4);
        }
        Set<Fault> others = EnumSet.copyOf(Fault.all(kind));
        others.remove(Fault.DISK_FULL);
        repeat(kind, null, others, SECONDS);
    }

    private static void repeat(DatabaseKind kind, @Nullable Path disk, Set<Fault> faults, long seconds)
            throws Exception {
        long endNanos = System.nanoTime() + Duration.ofSeconds(seconds).toNanos();
        try (Drill drill = new Drill(kind, disk, true, SEED)) {
            do {
                drill.happen(faults, LONG);
            } while (System.nanoTime() < endNanos);
            assertThat(drill.mistakes()).as("seed %d", SEED).isEmpty();
        }
    }
}
