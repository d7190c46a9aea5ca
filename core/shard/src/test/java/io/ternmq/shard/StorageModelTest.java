package io.ternmq.shard;

import io.ternmq.fixtures.Seeds;
import java.io.IOException;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class StorageModelTest {
    static LongStream fixedSeeds() {
        return Seeds.isFirstGiven() ? Seeds.range(1) : LongStream.of(1, 96_125);
    }

    /** The first four have once failed, as have the fixed seeds. */
    static LongStream manySeeds() {
        return LongStream.concat(LongStream.of(2, 3, 4, 9), Seeds.range(100)).distinct();
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("fixedSeeds")
    @Tag("slow")
    @Tag("short-form")
    void spaceReturnsAndNoMessageIsLost(long seed) throws IOException {
        simulate(seed);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("manySeeds")
    @Tag("soak")
    void holdsForManyMoreSeeds(long seed) throws IOException {
        simulate(seed);
    }

    private static void simulate(long seed) throws IOException {
        var simulation = new StorageSimulation(seed);
        try (simulation) {
            simulation.run();
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError("seed " + seed + ": " + e + "\nafter " + simulation.program(), e);
        }
    }
}
