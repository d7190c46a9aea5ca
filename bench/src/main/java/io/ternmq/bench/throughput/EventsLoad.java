package io.ternmq.bench.throughput;

import io.ternmq.bench.measure.DelaySwitch;
import io.ternmq.bench.measure.DiskCounters;
import io.ternmq.bench.measure.JsonLine;
import io.ternmq.bench.measure.Options;
import io.ternmq.bench.measure.ProcessGroup;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ExecutionException;

/**
 * Runs each {@link EventsCase} against a running server: a warm-up round that verifies the events, then the measured
 * rounds. Prints a JSON line with the rates and costs of each of those. Before the work for a line, it waits for a byte
 * of input or for the input's end. Takes an {@link EventsPlan}, and:
 * <pre>
 *   --cases CASE,…   --address ADDRESS (for Kafka's client)   --tern-address URL   --pids PID,…   --data DIR
 *   --kafka-settings NAME=VALUE,…   what Kafka's client needs to connect
 *   --delay-switch FILE   repeats each round with the delays on
 *   --shared-disk   another server writes between the rounds, so the machine's written bytes are left out
 * </pre>
 */
public final class EventsLoad {
    private static final int SINGLE_DIVISOR = 20;
    private static final int GROUPS_DIVISOR = 4;
    private static final int REPEATED_WARM_UP_DIVISOR = 4;
    private static final int SYNC_WARM_UP_FACTOR = 3;

    private final InputStream turns;
    private final PrintStream out;
    private final Map<String, Object> kafkaSettings = new HashMap<>();
    private final String ternAddress;
    private final ProcessGroup server;
    private final Path data;
    private final List<EventsCase> cases;
    private final EventsPlan plan;
    private final Optional<DelaySwitch> delays;
    private final boolean isDiskShared;
    private final OrderEvents events;

    private interface Driver {
        void run(EventsRound round) throws InterruptedException, ExecutionException;
    }

    public EventsLoad(Options options, InputStream turns, PrintStream out) throws IOException {
        this.turns = turns;
        this.out = out;
        kafkaSettings.put("bootstrap.servers", options.text("address", "127.0.0.1:9092"));
        kafkaSettings.putAll(options.settings("kafka-settings"));
        ternAddress = options.text("tern-address", "tern://127.0.0.1:9876");
        server = ProcessGroup.parse(options.text("pids", ""));
        data = options.directory("data");
        cases = EventsCase.read(options);
        plan = EventsPlan.read(options);
        String switchFile = options.text("delay-switch", "");
        isDiskShared = options.flag("shared-disk");
        options.rejectUnknown();
        delays = switchFile.isEmpty() ? Optional.empty() : Optional.of(new DelaySwitch(Path.of(switchFile)));
        events = new OrderEvents(Math.max(plan.messages(), plan.warmUpMessages()));
    }

    public int run() throws IOException, InterruptedException, ExecutionException {
        awaitTurn();
        int bulkWarmUp = plan.warmUpMessages();
        for (EventsCase load : cases) {
            switch (load) {
                case ZSTD, LZ4, NONE -> {
                    runKafkaClient(load, bulkWarmUp, plan.messages());
                    bulkWarmUp = plan.warmUpMessages() / REPEATED_WARM_UP_DIVISOR;
                }
                case SINGLE ->
                    runKafkaClient(load, plan.warmUpMessages() / SINGLE_DIVISOR, plan.messages() / SINGLE_DIVISOR);
                case GROUPS ->
                    runKafkaClient(load, plan.warmUpMessages() / SINGLE_DIVISOR, plan.messages() / GROUPS_DIVISOR);
                case LATENCY -> runPaced();
                case CLIENT -> runTernClient();
                case SYNC_1 -> runSenders(load, 1);
                case SYNC_64 -> runSenders(load, 64);
            }
        }
        return 0;
    }

    private void runKafkaClient(EventsCase load, int warmUpCount, int count)
            throws IOException, InterruptedException, ExecutionException {
        measure(
                load,
                round -> new KafkaEvents(kafkaSettings, load, Math.max(1, round.isWarmUp() ? warmUpCount : count))
                        .sendAndRead(round, events, plan.warmUpReads()));
    }

    private void runPaced() throws IOException, InterruptedException, ExecutionException {
        int count = KafkaEvents.pacedCount(plan.roundMs());
        measure(
                EventsCase.LATENCY,
                round -> new KafkaEvents(
                                kafkaSettings, EventsCase.LATENCY, count * (round.isWarmUp() ? SYNC_WARM_UP_FACTOR : 1))
                        .sendPaced(round, events));
    }

    private void runTernClient() throws IOException, InterruptedException, ExecutionException {
        try (var client = new TernEvents(ternAddress, plan.clientSettings(), events)) {
            measure(
                    EventsCase.CLIENT,
                    round -> client.sendAndLease(
                            round, round.isWarmUp() ? plan.warmUpMessages() : plan.messages(), plan.inFlightMax()));
        }
    }

    private void runSenders(EventsCase load, int senders) throws IOException, InterruptedException, ExecutionException {
        try (var client = new TernEvents(ternAddress, plan.clientSettings(), events)) {
            measure(
                    load,
                    round -> client.sendSynchronously(
                            round, senders, plan.roundMs() * (round.isWarmUp() ? SYNC_WARM_UP_FACTOR : 1)));
        }
    }

    private void measure(EventsCase load, Driver driver) throws IOException, InterruptedException, ExecutionException {
        delays.ifPresent(all -> all.set(false));
        driver.run(round(true, new JsonLine()));
        DiskCounters.awaitQuiet(server);
        // Each round starts at the counters with which the last one ended, so that no late write is missed.
        DiskCounters before = DiskCounters.read(server, data);
        for (int run = 0; run < plan.runs(); run++) {
            for (boolean isDelayed : delays.isPresent() ? List.of(false, true) : List.of(false)) {
                delays.ifPresent(all -> all.set(isDelayed));
                var line = new JsonLine().put("case", load.label()).put("delayed", Boolean.toString(isDelayed));
                driver.run(round(false, line));
                DiskCounters after = DiskCounters.read(server, data);
                print(line, before, after);
                before = after;
                awaitTurn();
            }
        }
    }

    private void awaitTurn() throws IOException {
        var _ = turns.read();
    }

    private EventsRound round(boolean isWarmUp, JsonLine line) {
        return new EventsRound("events-" + UUID.randomUUID(), isWarmUp, server, line);
    }

    private void print(JsonLine line, DiskCounters before, DiskCounters after) {
        double count = line.number("events").orElseThrow();
        if (!isDiskShared) {
            line.put("disk_bytes", (after.written() - before.written()) / count);
        }
        out.println(line.put("dirtied_bytes", (after.dirtied() - before.dirtied()) / count)
                .put("growth_bytes", (after.allocated() - before.allocated()) / count)
                .put("rss_mib", server.residentMib())
                .put("anon_mib", server.anonymousMib()));
        out.flush();
    }
}
