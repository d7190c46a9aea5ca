package io.ternmq.bench.compare;

import io.ternmq.bench.measure.JsonLine;
import io.ternmq.bench.measure.Options;
import io.ternmq.bench.throughput.TransactionsPlan;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Compares Apache Kafka and TernMQ under the {@code transactions-load}, and prints a table for each case. Takes
 * {@code --tern DIR --kafka DIR --work DIR} and the options in {@code bench/README.md}.
 */
public final class TransactionsBench {
    private final PrintStream out;
    private final Tool tool;
    private final TernMq tern;
    private final Kafka kafka;
    private final List<String> servers;
    private final Flush flush;
    private final TransactionsPlan plan;

    public TransactionsBench(Options options, PrintStream out) {
        this.out = out;
        Path work = options.directory("work");
        tool = new Tool(work);
        tern = new TernMq(options.directory("tern"), work);
        kafka = new Kafka(options.directory("kafka"), work);
        servers = options.someOf("servers", "kafka,ternmq", List.of("kafka", "ternmq"));
        flush = Flush.valueOf(options.oneOf("flush", "async", "sync").toUpperCase(Locale.ROOT));
        plan = TransactionsPlan.read(options);
        options.rejectUnknown();
    }

    public int run() throws IOException, InterruptedException {
        Children.endWithThisProcess();
        List<JsonLine> ours = servers.contains("ternmq") ? measure(tern, flush) : List.of();
        List<JsonLine> theirs = servers.contains("kafka") ? measure(kafka, Flush.ASYNC) : List.of();
        for (String load : plan.cases()) {
            out.printf("%n| %s | TernMQ | Kafka | ratio |%n|---|---:|---:|---:|%n", load);
            EventsTable.rows(rounds(ours, load), rounds(theirs, load)).forEach(out::println);
        }
        out.flush();
        return 0;
    }

    private static List<JsonLine> rounds(List<JsonLine> lines, String load) {
        return lines.stream().filter(line -> line.text("case").equals(load)).toList();
    }

    private List<JsonLine> measure(Contender contender, Flush mode) throws IOException, InterruptedException {
        List<JsonLine> lines = new ArrayList<>();
        try (Server server = contender.start(mode)) {
            List<String> arguments = new ArrayList<>(plan.arguments());
            arguments.addAll(List.of("--pids", Bench.pids(server.processes())));
            try (Tool.Running client = tool.start("transactions-load", arguments)) {
                while (lines.size() < plan.cases().size() * plan.runs()) {
                    JsonLine line = client.nextLine();
                    lines.add(line);
                    out.println(contender.name() + " " + line);
                    out.flush();
                }
            }
        }
        return lines;
    }
}
