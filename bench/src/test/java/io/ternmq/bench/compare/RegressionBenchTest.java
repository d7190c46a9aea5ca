package io.ternmq.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.bench.measure.JsonLine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RegressionBenchTest {
    @Test
    void aRowIsWorseOnlyIfEveryRoundIs(@TempDir Path directory) throws IOException {
        var results = new Results(directory);
        results.add("lease", "release", new JsonLine().put("cpu_us", 10).put("allocated_bytes", 100));
        for (long cpuUs : new long[] {9, 15, 15}) {
            results.add("lease", "today", new JsonLine().put("cpu_us", cpuUs).put("allocated_bytes", 130));
        }

        assertThat(RegressionBench.table(results, List.of("lease", "http")))
                .endsWith(
                        "| lease | 10 | 15 | 1.50 × | 100 | 130 | 1.30 × | allocation |",
                        "| http | - | - | - | - | - | - |  |");
    }
}
