package io.ternmq.bench.compare;

import io.ternmq.bench.measure.JsonLine;
import io.ternmq.bench.measure.Options;
import io.ternmq.bench.throughput.EventsCase;
import io.ternmq.bench.throughput.EventsPlan;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Compares Apache Kafka and TernMQ under the {@code events-load}, and prints a table for each case. Takes
 * {@code --tern DIR --kafka DIR --work DIR} and the options in {@code bench/README.md}.
 */
public final class EventsBench {
    private final PrintStream out;
    private final Path work;
    private final Path tern;
    private final Kafka kafka;
    private final List<String> servers;
    private final List<EventsCase> cases;
    private final EventsPlan plan;
    private final int nodes;
    private final Flush flush;
    private final boolean usesTls;
    private final boolean alternates;
    private final int linkUs;
    private final int fsyncUs;
    private final Map<String, String> environment = new HashMap<>();
    private @Nullable LoopbackCertificate tls;

    public EventsBench(Options options, PrintStream out) {
        this.out = out;
        work = options.directory("work");
        tern = options.directory("tern");
        kafka = new Kafka(options.directory("kafka"), work);
        servers = options.someOf("servers", "kafka,ternmq", List.of("kafka", "ternmq"));
        cases = EventsCase.read(options);
        plan = EventsPlan.read(options);
        nodes = Integer.parseInt(options.oneOf("nodes", "1", "3"));
        String mode = nodes == 1 ? options.oneOf("flush", "async", "sync") : options.oneOf("flush", "sync");
        flush = Flush.valueOf(mode.toUpperCase(Locale.ROOT));
        usesTls = options.flag("tls");
        alternates = options.flag("alternate");
        linkUs = options.count("link-us", 0);
        fsyncUs = options.count("fsync-us", 0);
        String javaOptions = options.text("java-opts", "");
        if (!javaOptions.isEmpty()) {
            environment.put("TERN_JAVA_OPTS", javaOptions);
        }
        options.rejectUnknown();
        if (usesTls && nodes > 1) {
            throw new IllegalArgumentException("--nodes " + nodes + " (expected with --tls: 1)");
        }
        if (alternates && (!servers.contains("ternmq") || kafkaCases().isEmpty())) {
            throw new IllegalArgumentException("--servers " + String.join(",", servers) + " --cases "
                    + String.join(",", EventsCase.labels(cases))
                    + " (expected with --alternate: both servers, and a case that Kafka runs)");
        }
        if (hasDelays() && (nodes == 1 || servers.contains("kafka"))) {
            throw new IllegalArgumentException("--nodes " + nodes + " --servers " + String.join(",", servers)
                    + " (expected with --link-us or --fsync-us: --nodes 3 --servers ternmq)");
        }
    }

    private boolean hasDelays() {
        return linkUs > 0 || fsyncUs > 0;
    }

    public int run() throws IOException, InterruptedException {
        Children.endWithThisProcess();
        tls = usesTls ? LoopbackCertificate.create(work) : null;
        if (hasDelays()) {
            List<JsonLine> lines = measureWithDelays();
            for (EventsCase load : cases) {
                print(load.label() + " | with delays | without", rounds(lines, load, true), rounds(lines, load, false));
            }
        } else if (alternates) {
            try (EventsRun ours = startTern();
                    EventsRun theirs = startKafka()) {
                EventsRun.measure(List.of(ours, theirs), out);
                theirs.killServer();
                printComparison(ours.rounds(), theirs.rounds());
            }
        } else {
            printComparison(
                    servers.contains("ternmq") ? measureTern() : List.of(),
                    kafkaCases().isEmpty() ? List.of() : measureKafka());
        }
        out.flush();
        return 0;
    }

    private void printComparison(List<JsonLine> ours, List<JsonLine> theirs) {
        for (EventsCase load : cases) {
            List<JsonLine> baseline =
                    load.onKafka().map(peer -> rounds(theirs, peer, false)).orElse(List.of());
            print(load.label() + " | TernMQ | Kafka", rounds(ours, load, false), baseline);
        }
    }

    private static List<JsonLine> rounds(List<JsonLine> lines, EventsCase load, boolean isDelayed) {
        return lines.stream()
                .filter(line -> line.text("case").equals(load.label()))
                .filter(line -> Boolean.parseBoolean(line.text("delayed")) == isDelayed)
                .toList();
    }

    private void print(String heading, List<JsonLine> measured, List<JsonLine> baseline) {
        out.printf("%n| %s | ratio |%n|---|---:|---:|---:|%n", heading);
        EventsTable.rows(measured, baseline).forEach(out::println);
    }

    private List<EventsCase> kafkaCases() {
        return cases.stream()
                .flatMap(load -> load.onKafka().stream())
                .filter(load -> servers.contains("kafka"))
                .distinct()
                .toList();
    }

    private List<JsonLine> measureKafka() throws IOException, InterruptedException {
        try (EventsRun run = startKafka()) {
            EventsRun.measure(List.of(run), out);
            run.killServer();
            return run.rounds();
        }
    }

    private List<JsonLine> measureTern() throws IOException, InterruptedException {
        try (EventsRun run = startTern()) {
            EventsRun.measure(List.of(run), out);
            return run.rounds();
        }
    }

    private EventsRun startKafka() throws IOException, InterruptedException {
        Server server = kafka.start(nodes, tls == null ? List.of() : tls.ofKafka());
        return startLoad(kafka.name(), server, kafka.dataDirectory(), kafkaCases(), List.of());
    }

    private EventsRun startTern() throws IOException, InterruptedException {
        if (nodes == 1) {
            var single = new TernMq(tern, work, environment);
            List<String> settings = new ArrayList<>(tls == null ? List.of() : List.of(tls.ofTern()));
            settings.add("kafka.port=" + Ports.KAFKA_BESIDE);
            Server server = single.start(flush, settings.toArray(String[]::new));
            List<String> address = List.of("--address", "127.0.0.1:" + Ports.KAFKA_BESIDE);
            return startLoad(single.name(), server, single.dataDirectory(), cases, address);
        }
        var cluster = new TernMqCluster(tern, work, 1, environment);
        return startLoad(cluster.name(), cluster.start(flush), cluster.dataDirectory(), cases, addresses(cluster));
    }

    private List<JsonLine> measureWithDelays() throws IOException, InterruptedException {
        try (var delays = new DelayInjector(work, TernMqCluster.peerPorts(), linkUs, fsyncUs)) {
            environment.putAll(delays.environment());
            var cluster = new TernMqCluster(tern, work, 1, environment);
            List<String> arguments = new ArrayList<>(addresses(cluster));
            arguments.addAll(List.of("--delay-switch", delays.switchFile().toString()));
            Server server = cluster.start(flush);
            try (EventsRun run = startLoad(cluster.name(), server, cluster.dataDirectory(), cases, arguments)) {
                delays.requireInUse();
                EventsRun.measure(List.of(run), out);
                return run.rounds();
            }
        }
    }

    private static List<String> addresses(TernMqCluster cluster) {
        return List.of(
                "--address",
                cluster.kafkaAddress(),
                "--tern-address",
                "tern://" + cluster.address().replace(';', ','));
    }

    private EventsRun startLoad(String name, Server server, Path data, List<EventsCase> loads, List<String> more)
            throws IOException {
        List<String> arguments = new ArrayList<>(plan.arguments());
        arguments.addAll(List.of("--cases", String.join(",", EventsCase.labels(loads))));
        arguments.addAll(List.of("--pids", server.processes().commaSeparated(), "--data", data.toString()));
        arguments.addAll(more);
        if (tls != null) {
            arguments.addAll(List.of("--kafka-settings", tls.ofClient()));
        }
        if (alternates) {
            arguments.add("--shared-disk");
        }
        Tool.Running client = new Tool(work).with(tern.resolve("lib"), "netty-").start("events-load", arguments);
        return new EventsRun(name, server, client, loads.size() * plan.runs() * (hasDelays() ? 2 : 1));
    }
}
