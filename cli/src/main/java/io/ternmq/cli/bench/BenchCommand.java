package io.ternmq.cli.bench;

import io.ternmq.TernMQ;
import io.ternmq.cli.argument.NameArguments;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.QueueCommand;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.Ranges;
import io.ternmq.cli.terminal.StopSignal;
import io.ternmq.client.json.JsonText;
import java.util.LinkedHashMap;
import java.util.Map;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "bench",
        description = {
            "Benchmarks a server: measures throughput and send latency.",
            "With --json it prints an object: mode, threads, sizeBytes, sent, seconds, perSecond, errors, sendUs and,"
                    + " with --consume, consumed and endToEndUs (objects: p50, p90, p99, p999, max; microseconds)."
        },
        footer = {
            "  tern bench --threads 16 --seconds 10",
            "  tern bench --in-flight 1000 --seconds 30",
            "  tern bench --rate 1000 --consume"
        })
final class BenchCommand extends QueueCommand {

    private static final int NEW_TOPIC_QUEUES = 4;
    private static final int THREADS_MAX = 1_024;
    private static final int IN_FLIGHT_MAX = 65_536;
    private static final int SIZE_MAX = 4 << 20;
    private static final int WARM_UP_SECONDS_MAX = 600;

    @Option(names = "--topic", paramLabel = "TOPIC", description = "topic to send to (default: bench)")
    private String topic = "bench";

    @Option(
            names = "--threads",
            paramLabel = "N",
            description = "sender threads, each with its own connection (default: ${DEFAULT-VALUE})")
    private int threadCount = 1;

    @Option(names = "--size", paramLabel = "BYTES", description = "body size (default: ${DEFAULT-VALUE})")
    private int sizeBytes = 1_024;

    @Option(names = "--seconds", paramLabel = "N", description = "measurement time (default: ${DEFAULT-VALUE})")
    private int seconds = 10;

    @Option(
            names = "--warm-up",
            paramLabel = "SECONDS",
            description = "warm-up time before measuring (default: ${DEFAULT-VALUE})")
    private int warmUpSeconds = 2;

    @Option(
            names = "--in-flight",
            paramLabel = "N",
            description = "in-flight sends per thread (default: ${DEFAULT-VALUE}, synchronous)")
    private int inFlight = 1;

    @Option(names = "--rate", paramLabel = "N", description = "total messages per second (default: unlimited)")
    private int rate;

    @Option(names = "--consume", description = "also consume, and measure end-to-end latency")
    private boolean consume;

    BenchCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() throws InterruptedException {
        BenchPlan plan = plan();
        try (var signal = new StopSignal(context.console());
                TernMQ queue = open()) {
            if (queue.admin().topic(topic).isEmpty()) {
                queue.admin().putTopic(topic, NEW_TOPIC_QUEUES);
            }
            signal.setExitStatus(ExitStatus.FAILED); // until there is a result
            var load = new BenchLoad(context, plan, this::open);
            signal.onStop(load::stop);
            BenchResult result = load.run();
            print(plan, result);
            int status = result.errorCount() == 0 ? ExitStatus.OK : ExitStatus.FAILED;
            signal.setExitStatus(status);
            return status;
        }
    }

    /** Opens a client with one connection per broker. It does not compress, because the bodies are mostly zeros. */
    private TernMQ open() {
        String unlimited = Integer.toString(Integer.MAX_VALUE);
        return server.api(
                context,
                Map.of(
                        "io.threads",
                        "1",
                        "compression.type",
                        "none",
                        "compression.threshold",
                        unlimited,
                        "connection.requests-max",
                        unlimited,
                        "connection.bytes-max",
                        unlimited));
    }

    private BenchPlan plan() {
        NameArguments.checkTopic(topic);
        Ranges.check("--threads", threadCount, 1, THREADS_MAX);
        Ranges.check("--size", sizeBytes, BenchPlan.STAMP_BYTES, SIZE_MAX);
        Ranges.check("--seconds", seconds, 1, 86_400);
        Ranges.check("--warm-up", warmUpSeconds, 0, WARM_UP_SECONDS_MAX);
        Ranges.check("--in-flight", inFlight, 1, IN_FLIGHT_MAX);
        Ranges.check("--rate", rate, 0, Integer.MAX_VALUE);
        String group = "tern-bench-" + Long.toString(context.clock().time(), Character.MAX_RADIX);
        return new BenchPlan(topic, group, threadCount, sizeBytes, seconds, warmUpSeconds, inFlight, rate, consume);
    }

    private void print(BenchPlan plan, BenchResult result) {
        if (common.json()) {
            context.out().println(JsonText.line(fields(plan, result)));
            return;
        }
        context.out()
                .printf(
                        "%,.0f messages/s: %,d of %d bytes in %.1f s, %d threads, %d in flight each, %d errors%n",
                        result.perSecond(),
                        result.sentCount(),
                        plan.sizeBytes(),
                        result.seconds(),
                        plan.threadCount(),
                        plan.inFlight(),
                        result.errorCount());
        context.out().println("send        " + line(result.sendNs()));
        if (plan.consume()) {
            context.out().println("end to end  " + line(result.endToEndNs()));
        }
    }

    private static String line(Histogram ns) {
        var text = new StringBuilder();
        percentiles(ns).forEach((name, us) -> text.append(String.format("%s %.3f ms  ", name, us / 1e3)));
        return text.toString().stripTrailing();
    }

    private static Map<String, Object> fields(BenchPlan plan, BenchResult result) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("mode", plan.inFlight() == 1 ? "sync" : "async");
        fields.put("threads", plan.threadCount());
        fields.put("sizeBytes", plan.sizeBytes());
        fields.put("sent", result.sentCount());
        fields.put("seconds", Math.round(result.seconds() * 1e3) / 1e3);
        fields.put("perSecond", Math.round(result.perSecond()));
        fields.put("errors", result.errorCount());
        fields.put("sendUs", percentiles(result.sendNs()));
        if (plan.consume()) {
            fields.put("consumed", result.endToEndNs().getTotalCount());
            fields.put("endToEndUs", percentiles(result.endToEndNs()));
        }
        return fields;
    }

    private static Map<String, Long> percentiles(Histogram ns) {
        Map<String, Long> us = new LinkedHashMap<>();
        us.put("p50", ns.getValueAtPercentile(50) / 1_000);
        us.put("p90", ns.getValueAtPercentile(90) / 1_000);
        us.put("p99", ns.getValueAtPercentile(99) / 1_000);
        us.put("p999", ns.getValueAtPercentile(99.9) / 1_000);
        us.put("max", ns.getMaxValue() / 1_000);
        return us;
    }
}
