package io.ternmq.bench.compare;

import io.ternmq.bench.measure.JsonLine;
import io.ternmq.bench.measure.Median;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.DoubleStream;

/** Collects results and appends each to a file immediately. Not thread-safe. */
final class Results {
    private final List<Result> results = new ArrayList<>();
    private final Path file;

    /** One run of a workload against a contender. */
    private record Result(String workload, String contender, JsonLine line) {}

    /** @param directory the directory for {@code results.jsonl} */
    Results(Path directory) throws IOException {
        file = Files.createDirectories(directory).resolve("results.jsonl");
    }

    void add(String workload, String contender, JsonLine line) throws IOException {
        JsonLine labelled = new JsonLine()
                .put("workload", workload)
                .put("server", contender)
                .putAll(line);
        results.add(new Result(workload, contender, labelled));
        Files.writeString(
                file, labelled + System.lineSeparator(), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    /** Returns the median of all runs, or NaN if there was none. */
    double median(String workload, String contender, String key) {
        return Median.of(values(workload, contender, key).toArray());
    }

    DoubleStream values(String workload, String contender, String key) {
        return results.stream()
                .filter(result -> result.workload.equals(workload) && result.contender.equals(contender))
                .flatMapToDouble(result -> result.line.number(key).stream());
    }

    Path file() {
        return file;
    }
}
