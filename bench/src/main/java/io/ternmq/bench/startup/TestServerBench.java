package io.ternmq.bench.startup;

import io.ternmq.bench.measure.Median;
import io.ternmq.bench.measure.Options;
import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/** Runs {@link FirstRecord} in fresh JVMs with the same class path, for TernMQ's test server and Kafka's in turn. */
public final class TestServerBench {
    private static final long RUN_MINUTES_MAX = 3;

    private final PrintStream out;
    private final Path work;
    private final Path kafka;
    private final Path testServer;
    private final int rounds;

    public TestServerBench(Options options, PrintStream out) {
        this.out = out;
        work = options.directory("work");
        kafka = options.directory("embedded-kafka");
        testServer = Path.of(options.text("test-server", ""));
        rounds = options.positiveCount("rounds", 5);
        options.rejectUnknown();
        if (!Files.isRegularFile(testServer)) {
            throw new IllegalArgumentException(
                    "--test-server: '" + testServer + "' (expected: the jar of ternmq-test-server)");
        }
    }

    public int run() throws IOException, InterruptedException {
        List<double[]> ours = new ArrayList<>();
        List<double[]> theirs = new ArrayList<>();
        for (int round = 0; round < rounds; round++) {
            ours.add(measure("ternmq"));
            theirs.add(measure("kafka"));
        }
        out.printf("%n| median of %d, in ms | TernMQ | @EmbeddedKafka | ratio |%n|---|---|---|---|%n", rounds);
        for (int step = 0; step < FirstRecord.STEPS.size(); step++) {
            double our = median(ours, step);
            double their = median(theirs, step);
            out.printf(
                    Locale.ROOT, "| %s | %.0f | %.0f | %.2f |%n", FirstRecord.STEPS.get(step), our, their, our / their);
        }
        return 0;
    }

    private static double median(List<double[]> runs, int step) {
        return Median.of(runs.stream().mapToDouble(run -> run[step]).toArray());
    }

    private double[] measure(String broker) throws IOException, InterruptedException {
        Path data = Files.createDirectories(work.resolve("test-server-data"));
        Path result = data.resolve("result");
        Path log = work.resolve("test-server-" + broker + ".log");
        Path probe = Path.of(URI.create(FirstRecord.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toString()));
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Djava.io.tmpdir=" + data,
                        "-cp",
                        String.join(File.pathSeparator, probe.toString(), testServer.toString(), kafka + "/*"),
                        FirstRecord.class.getName(),
                        broker,
                        result.toString())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            if (!process.waitFor(RUN_MINUTES_MAX, TimeUnit.MINUTES) || process.exitValue() != 0) {
                throw new IOException(broker + " delivered no record; see " + log);
            }
        } finally {
            process.destroyForcibly();
        }
        List<String> times = Files.readAllLines(result);
        out.println(broker + " " + times);
        return times.stream().mapToDouble(Double::parseDouble).toArray();
    }
}
