package io.ternmq.bench.compare;

import io.ternmq.bench.load.SteadyProducer;
import io.ternmq.bench.measure.JsonLine;
import io.ternmq.bench.measure.ProcessGroup;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/** One column of {@link StandbyBench}: a first site with a log of one size, from its fill to its loss. */
final class SiteFailover {
    private static final int RATE = 1_000;
    private static final int BODY_BYTES = 1_024;
    /** At the measured rate, a JIT compiler would need minutes to reach the state of a long-running server. */
    private static final int WARM_UP_RATE = 5 * RATE;

    private static final long TURN_MS = 2_000;
    /** Longer than the time between two rounds, so that a turn sees only full ones. */
    private static final long LEAD_MS = 600;

    private static final long SEED_MS_MAX = TimeUnit.MINUTES.toMillis(30);
    private static final long POLL_MS = 200;
    private static final int STANDBY_PORT = 19_876;
    private static final int PLAIN_PORT = 29_876;
    private static final int HTTP_DISTANCE = 3;
    private static final int KAFKA_DISTANCE = 5;
    private static final String STANDBY = "standby";
    private static final String PLAIN = "plain";
    /** The scrubber would read the first site's log, and have nothing to do in the other server. */
    private static final String NO_SCRUB = "log.scrub-rate=0";

    private final TernMq ternMq;
    private final Tool tool;
    private final Path destination;
    private final Flush flush;
    private final long warmUpMs;
    private final int turnCount;
    private final JsonLine result = new JsonLine().put("tool", STANDBY);
    private double firstBackupBytes;
    private double backupCpuSecondsPerByte;

    SiteFailover(TernMq ternMq, Flush flush, long warmUpMs, int turnCount) {
        this.ternMq = ternMq;
        this.tool = new Tool(ternMq.workDirectory());
        this.destination = ternMq.workDirectory().resolve("standby-store");
        this.flush = flush;
        this.warmUpMs = warmUpMs;
        this.turnCount = turnCount;
    }

    /** The CPU time and the messages of one server's turns. */
    private static final class Usage {
        private final ProcessGroup server;
        private final SteadyProducer producer;
        private double cpuSeconds;
        private long count;

        Usage(Server server, SteadyProducer producer) {
            this.server = server.processes();
            this.producer = producer;
        }

        void takeTurn() throws IOException, InterruptedException {
            producer.sendAt(RATE);
            TimeUnit.MILLISECONDS.sleep(LEAD_MS);
            cpuSeconds -= cpuSeconds(server);
            count -= producer.acknowledgements().count();
            TimeUnit.MILLISECONDS.sleep(TURN_MS);
            cpuSeconds += cpuSeconds(server);
            count += producer.acknowledgements().count();
            producer.sendAt(0);
            producer.check();
        }

        double microsPerMessage() {
            return 1e6 * cpuSeconds / (double) count;
        }
    }

    private static double cpuSeconds(ProcessGroup server) throws IOException {
        return server.cpuSeconds() - server.compilerCpuSeconds();
    }

    @SuppressWarnings("try") // the standby is only stopped at the end
    JsonLine measure(double logBytes) throws IOException, InterruptedException {
        Directories.recreate(destination);
        fillAndBackUp(logBytes);
        try (Server first =
                        ternMq.restart(flush, "backup.destination=" + destination, "backup.continuous=true", NO_SCRUB);
                Server standby = ternMq.startBeside(
                        STANDBY,
                        STANDBY_PORT,
                        flush,
                        "standby.source=" + destination,
                        "backup.destination=" + destination,
                        "backup.continuous=true");
                SteadyProducer producer = producer(Ports.KAFKA);
                WatchedStore store = WatchedStore.start(destination, producer)) {
            measureCosts(first, producer, store);
            killDuringBackup(first, producer, store);
            promote(producer);
        }
        for (Path directory : List.of(
                destination, ternMq.dataDirectory(), ternMq.dataDirectory(STANDBY), ternMq.dataDirectory(PLAIN))) {
            Directories.recreate(directory);
        }
        return result.put("flush", flush.name().toLowerCase(Locale.ROOT));
    }

    @SuppressWarnings("try") // the load runs in the background, so its variable is unused
    private void fillAndBackUp(double logBytes) throws IOException, InterruptedException {
        String load = "--mode batch-async --batch 32 --inflight 256 --warmup 0 --seconds 86400 --size " + BODY_BYTES;
        try (Server server =
                ternMq.start(Flush.ASYNC, "backup.destination=" + destination, "backup.rate=0", NO_SCRUB)) {
            try (Tool.Running fill = tool.start("load", List.of(load.split(" ", -1)))) {
                StatsSample.awaitLogBytes(logBytes);
            }
            double cpuSeconds = -cpuSeconds(server.processes());
            firstBackupBytes = ternMq.backUp().number("bytes").orElseThrow();
            backupCpuSecondsPerByte = (cpuSeconds + cpuSeconds(server.processes())) / firstBackupBytes;
            result.put("log_gb", StatsSample.read().logBytes() / StandbyBench.BYTES_PER_GB);
        }
    }

    private static SteadyProducer producer(int port) throws IOException, InterruptedException {
        Ports.awaitListening(port);
        return SteadyProducer.open("127.0.0.1:" + port, BODY_BYTES);
    }

    private void measureCosts(Server first, SteadyProducer producer, WatchedStore store)
            throws IOException, InterruptedException {
        try (Server plain = ternMq.startBeside(PLAIN, PLAIN_PORT, flush, NO_SCRUB);
                SteadyProducer plainProducer = producer(PLAIN_PORT - KAFKA_DISTANCE)) {
            StatsSample filled = StatsSample.read();
            List<SteadyProducer> both = List.of(producer, plainProducer);
            both.forEach(each -> each.sendAt(WARM_UP_RATE));
            TimeUnit.MILLISECONDS.sleep(warmUpMs);
            both.forEach(each -> each.sendAt(RATE));
            awaitFollowing();

            double unusedDuringWarmUp = store.takeExposureSeconds();
            double addedBytes = ternMq.backUp().number("bytes").orElseThrow() - firstBackupBytes;
            result.put("exposure_in_backup_s", store.takeExposureSeconds());
            StatsSample backedUp = StatsSample.read();
            // The rounds reach further than the backup, so each is divided by the part of the log that it covers.
            double ofRounds = (double) store.roundBytes() / (backedUp.logBytes() - filled.logBytes());
            double ofBackup = (double) store.otherBytes() / addedBytes;
            result.put("upload_of_rounds", ofRounds)
                    .put("upload_of_backup", ofBackup)
                    .put("upload_ratio", ofRounds + ofBackup);

            both.forEach(each -> each.sendAt(0));
            var with = new Usage(first, producer);
            var without = new Usage(plain, plainProducer);
            for (int turn = 0; turn < turnCount; turn++) {
                without.takeTurn();
                with.takeTurn();
            }
            result.put("exposure_s", store.takeExposureSeconds());
            reportCpu(with, without, backedUp);
        }
    }

    /** An hour's ordinary backup copies gigabytes, so a byte costs it as much as in the first backup. */
    private void reportCpu(Usage with, Usage without, StatsSample before) throws IOException, InterruptedException {
        StatsSample after = StatsSample.read();
        double bytesPerMessage = (after.logBytes() - before.logBytes()) / (after.sent() - before.sent());
        double backupMicros = 1e6 * backupCpuSecondsPerByte * bytesPerMessage;
        result.put("msg_s", 1e3 * (double) with.count / (double) (turnCount * TURN_MS))
                .put("cpu_without_us", without.microsPerMessage())
                .put("cpu_with_rounds_us", with.microsPerMessage())
                .put("cpu_of_backups_us", backupMicros)
                .put("cpu_ratio", (with.microsPerMessage() + backupMicros) / without.microsPerMessage());
    }

    private static void awaitFollowing() throws IOException, InterruptedException {
        URI health = URI.create("http://127.0.0.1:" + (STANDBY_PORT - HTTP_DISTANCE) + "/health/standby");
        for (long waitedMs = 0; ; waitedMs += POLL_MS) {
            try {
                health.toURL().openStream().close();
                return;
            } catch (IOException seeding) {
                if (waitedMs > SEED_MS_MAX || !Ports.isListening(STANDBY_PORT)) {
                    throw new IOException("the standby does not follow; see logs/standby.out", seeding);
                }
                TimeUnit.MILLISECONDS.sleep(POLL_MS);
            }
        }
    }

    private void killDuringBackup(Server first, SteadyProducer producer, WatchedStore store)
            throws IOException, InterruptedException {
        producer.sendAt(RATE);
        int manifestCount = store.manifestCount();
        Process backup = ternMq.launch("backup");
        try {
            store.awaitLogPiece();
            producer.check();
            double exposureSeconds = store.takeExposureSeconds();
            first.kill();
            result.put(
                    "exposure_in_backup_s",
                    Math.max(
                            exposureSeconds,
                            result.number("exposure_in_backup_s").orElseThrow()));
        } finally {
            backup.destroyForcibly().waitFor();
        }
        producer.close();
        if (store.manifestCount() > manifestCount) {
            throw new IOException("the backup was complete before the kill; raise --turns, so that it copies more");
        }
    }

    private void promote(SteadyProducer producer) throws IOException, InterruptedException {
        try (Tool.Running client = tool.start("first-send", List.of("--connect", "127.0.0.1:" + STANDBY_PORT))) {
            client.nextLine();
            long commandMs = System.currentTimeMillis();
            var _ = ternMq.run(
                    "standby",
                    "promote",
                    "--data",
                    ternMq.dataDirectory(STANDBY).toString());
            double firstSendMs = client.lastLine()
                    .number("first_send_ms")
                    .orElseThrow(() -> new IOException("the promoted site accepts no send; see logs/standby.out"));
            result.put("promotion_s", (firstSendMs - (double) commandMs) / 1e3);
        }
        long keptCount = producer.countAt("127.0.0.1:" + (STANDBY_PORT - KAFKA_DISTANCE));
        result.put("lost_sends", Math.max(0, producer.acknowledgements().count() - keptCount))
                .put("lost_s", producer.acknowledgements().spanSeconds(keptCount));
    }
}
