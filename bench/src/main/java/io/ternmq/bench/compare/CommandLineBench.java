package io.ternmq.bench.compare;

import io.ternmq.bench.measure.JsonLine;
import io.ternmq.bench.measure.Median;
import io.ternmq.bench.measure.Options;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/**
 * Times {@code tern pub}, {@code sub} and {@code list} beside kcat, on one server without fsync. The times include the
 * start of each program, and the output goes to a file. A first round warms up the server.
 * <pre>
 *   --tern DIR   --work DIR   --lines 1000000 of 100 bytes   --rounds 3
 * </pre>
 */
public final class CommandLineBench {
    private static final int LINE_BYTES = 100;
    private static final List<String> COMMANDS = List.of("pub", "sub", "sub --group", "list");
    private static final String KCAT = "-q -b 127.0.0.1:" + Ports.KAFKA;

    private final PrintStream out;
    private final TernMq ternMq;
    private final String tern;
    private final Path files;
    private final int lineCount;
    private final int rounds;

    public CommandLineBench(Options options, PrintStream out) {
        this.out = out;
        ternMq = new TernMq(options.directory("tern"), options.directory("work"));
        tern = ternMq.distributionDirectory().resolve("bin/tern").toString();
        files = ternMq.dataDirectory("lines");
        lineCount = options.positiveCount("lines", 1_000_000);
        rounds = options.positiveCount("rounds", 3);
        options.rejectUnknown();
    }

    @SuppressWarnings("try") // the commands find the server by its ports
    public int run() throws IOException, InterruptedException {
        Children.endWithThisProcess();
        writeLines();
        List<double[][]> measured = new ArrayList<>();
        try (Server server = ternMq.start(Flush.ASYNC)) {
            for (int i = 0; i <= rounds; i++) {
                measured.add(round("lines-" + i));
            }
        }
        for (int i = 0; i < COMMANDS.size(); i++) {
            int command = i;
            List<double[]> pairs =
                    measured.stream().skip(1).map(round -> round[command]).toList();
            out.println(new JsonLine()
                    .put("command", "tern " + COMMANDS.get(command))
                    .put(
                            "tern_s",
                            Median.of(
                                    pairs.stream().mapToDouble(pair -> pair[0]).toArray()))
                    .put(
                            "kcat_s",
                            Median.of(
                                    pairs.stream().mapToDouble(pair -> pair[1]).toArray()))
                    .put(
                            "ratio",
                            Median.of(pairs.stream()
                                    .mapToDouble(pair -> pair[0] / pair[1])
                                    .toArray())));
        }
        return 0;
    }

    private void writeLines() throws IOException {
        var random = new Random(1);
        byte[] bytes = new byte[LINE_BYTES / 2];
        try (var lines = Files.newBufferedWriter(Directories.recreate(files).resolve("in"))) {
            for (int i = 0; i < lineCount; i++) {
                random.nextBytes(bytes);
                lines.append(HexFormat.of().formatHex(bytes)).append('\n');
            }
        }
    }

    /** Returns the seconds of each of the commands, and those of kcat for the same work. */
    private double[][] round(String topic) throws IOException, InterruptedException {
        for (String created : List.of(topic, topic + "-kcat")) {
            var _ = seconds(tern, "topic create " + created + " --partitions 4");
        }
        double[] pub = {seconds(tern, "pub " + topic), seconds("kcat", KCAT + " -P -t " + topic + "-kcat")};
        double kcat = secondsToPrint("kcat", KCAT + " -C -o beginning -t " + topic + " -c ");
        return new double[][] {
            pub,
            {secondsToPrint(tern, "sub " + topic + " --from earliest --wait 60s --count "), kcat},
            {secondsToPrint(tern, "sub " + topic + " --group " + topic + " --wait 60s --count "), kcat},
            {secondsToPrint(tern, "list " + topic + " --max "), kcat}
        };
    }

    /** @param arguments end with the option that takes the number of lines */
    private double secondsToPrint(String program, String arguments) throws IOException, InterruptedException {
        double seconds = seconds(program, arguments + lineCount);
        try (Stream<String> lines = Files.lines(files.resolve("out"))) {
            long count = lines.count();
            if (count != lineCount) {
                throw new IOException(arguments + "printed " + count + " lines (expected: " + lineCount + ")");
            }
        }
        return seconds;
    }

    private double seconds(String program, String arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(arguments.split(" ", -1)));
        command.add(0, program);
        Files.deleteIfExists(files.resolve("out"));
        long startNs = System.nanoTime();
        int status = new ProcessBuilder(command)
                .redirectInput(files.resolve("in").toFile())
                .redirectOutput(files.resolve("out").toFile())
                .redirectError(files.resolve("err").toFile())
                .start()
                .waitFor();
        if (status != 0) {
            throw new IOException(
                    command + " ended with status " + status + ": " + Files.readString(files.resolve("err")));
        }
        return (System.nanoTime() - startNs) / 1e9;
    }
}
