package io.ternmq.backup;

import io.ternmq.fixtures.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class SiteModelTest {
    @TempDir
    private Path folder;

    static LongStream fewSeeds() {
        return Seeds.range(12);
    }

    static LongStream manySeeds() {
        return Seeds.range(1_000);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("fewSeeds")
    @Tag("slow")
    @Tag("short-form")
    void backupsAndStandbysTellTheTruth(long seed) throws IOException {
        simulate(seed);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("manySeeds")
    @Tag("soak")
    void holdsForManyMoreSeeds(long seed) throws IOException {
        simulate(seed);
    }

    private void simulate(long seed) throws IOException {
        var simulation = new SiteSimulation(seed, folder);
        try (simulation) {
            simulation.run();
        } catch (AssertionError | RuntimeException | IOException e) {
            throw new AssertionError("seed " + seed + ": " + e + "\n" + String.join("\n", simulation.program()), e);
        }
    }
}
