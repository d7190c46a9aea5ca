package io.ternmq.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.bench.measure.JsonLine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PerformanceTablesTest {
    @Test
    void thePageHasTheRowsThatTheCommandPrints(@TempDir Path directory) throws IOException {
        List<String> page = Files.readAllLines(Path.of("../docs/reference/PERFORMANCE.md"));

        assertThat(labels(page)).containsSequence(labels(PerformanceTables.lines(new Results(directory))));
    }

    private static List<String> labels(List<String> lines) {
        return lines.stream()
                .filter(line -> line.startsWith("|"))
                .map(line -> line.substring(1, line.indexOf('|', 1)))
                .toList();
    }

    @Test
    void aMissingResultLeavesOutOnlyItsCells(@TempDir Path directory) throws IOException {
        var results = new Results(directory);
        results.add("warm", "ternmq-1", new JsonLine().put("server_us", 400.4));
        results.add("warm", "kafka-1", new JsonLine().put("server_us", 800.8));

        assertThat(PerformanceTables.lines(results)).contains("| server CPU, µs/record | 400 | - | - | 801 | 0.50 × |");
    }
}
