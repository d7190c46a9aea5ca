package io.ternmq.bench.matrix;

import io.ternmq.bench.matrix.Column.Listing;
import io.ternmq.bench.measure.JsonLine;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** Times the steps of one cell at one size. Not thread-safe. */
final class CellRound {
    private static final int KIB = 1_024;

    private final Column column;
    private final @Nullable JavaColumn java;
    private final Sample sample;
    private final int callCount;
    private final CpuMeter cpu;
    private final List<JsonLine> steps = new ArrayList<>();

    /** The step of {@link Row#PLAIN} with which a step is compared, if no peer runs it. */
    enum Baseline {
        SEND,
        CONSUME,
        CALL
    }

    interface Action {
        void run() throws Exception;
    }

    /** Work whose result is closed after the time is taken. */
    interface Timed {
        AutoCloseable run() throws Exception;
    }

    /**
     * @param java the same queue through the Java API, for what the column cannot set up or check; null for a peer
     * @param callCount how often a step repeats a single request
     */
    CellRound(Column column, @Nullable JavaColumn java, Sample sample, int callCount, CpuMeter cpu) {
        this.column = column;
        this.java = java;
        this.sample = sample;
        this.callCount = Math.min(callCount, sample.count());
        this.cpu = cpu;
    }

    List<JsonLine> run() throws Exception {
        column.create(sample);
        sample.row().run(this, column, sample);
        return steps;
    }

    void time(String step, Baseline baseline, long units, Action action) throws Exception {
        timeAndClose(step, baseline, units, () -> {
            action.run();
            return () -> {};
        });
    }

    @SuppressWarnings("try") // the result is only closed
    void timeAndClose(String step, Baseline baseline, long units, Timed work) throws Exception {
        CpuMeter.Reading before = cpu.read();
        long startNs = System.nanoTime();
        try (AutoCloseable result = work.run()) {
            long elapsedNs = System.nanoTime() - startNs;
            CpuMeter.Reading after = cpu.read();
            steps.add(new JsonLine()
                    .put("row", sample.row().label())
                    .put("step", step)
                    .put("baseline", baseline.name().toLowerCase(Locale.ROOT))
                    .put("units", units)
                    .put("ns", elapsedNs)
                    .put("server_ns", after.serverNsSince(before))
                    .put("client_ns", after.clientNsSince(before)));
        }
    }

    /** A large message counts as one plain message for each KiB. */
    private long units() {
        return (long) sample.count() * Math.max(1, sample.bodyBytes() / KIB);
    }

    void send() throws Exception {
        Baseline baseline = sample.row() == Row.TRANSACTIONAL ? Baseline.CALL : Baseline.SEND;
        time("send", baseline, units(), () -> column.send(sample));
    }

    void consume(Deliveries deliveries) throws Exception {
        timeAndClose("consume", Baseline.CONSUME, units(), () -> column.consume(sample, deliveries));
        deliveries.verify();
    }

    /** Fails every message, and waits until all are dead letters. */
    void reject() throws Exception {
        Deliveries deliveries = Deliveries.ofAll(sample);
        timeAndClose("reject", Baseline.CONSUME, units(), () -> {
            AutoCloseable consumer = column.consume(sample, deliveries);
            deliveries.verify();
            while (java().unresolved(sample) < sample.count()) {
                TimeUnit.MILLISECONDS.sleep(2); // no interface announces a dead letter
            }
            return consumer;
        });
    }

    void list(String step, Listing listing, IntPredicate isExpected) throws Exception {
        var deliveries = new Deliveries(sample, isExpected);
        time(step, Baseline.CONSUME, units(), () -> column.list(listing, sample, 0, deliveries));
        deliveries.verify();
    }

    /** Times single requests, each for another message. */
    void calls(String step, Baseline baseline, Sample.Work call) throws Exception {
        time(step, baseline, callCount, () -> {
            for (int i = 0; i < callCount; i++) {
                call.on(i * (sample.count() / callCount));
            }
        });
    }

    /** Times a list that shows a page of any of the messages. */
    void page(String step, Listing listing) throws Exception {
        calls(step, Baseline.CALL, number -> {
            Deliveries shown = Deliveries.ofAll(sample);
            column.list(listing, sample, number, shown);
            int count = sample.count() - shown.missingCount();
            require(count == Column.PAGE, "the list has " + count + " messages (expected: " + Column.PAGE + ")");
        });
    }

    void configureGroup() {
        if (java != null && (sample.row() != Row.RETRIES || !java.equals(column))) { // its consumer has its own delays
            java.configureGroup(sample);
        }
    }

    void verifyStored(Listing listing, Sample expected) {
        Deliveries deliveries = Deliveries.ofAll(expected);
        java().list(listing, expected, 0, deliveries);
        deliveries.verify();
    }

    void verifyRedriven() throws Exception {
        var again = new Sample(Row.PLAIN, sample.topic(), 0, sample.count(), sample.noise(), sample.bodyBytes(), 0);
        Deliveries deliveries = Deliveries.ofAll(again);
        java().consume(again, deliveries).close();
        deliveries.verify();
        require(java().unresolved(sample) == 0, "dead letters are unresolved after the redrive");
    }

    void verifyBackup() {
        long copied = java().lastBackupCopiedBytes();
        long least = (long) sample.count() * sample.bodyBytes() / 4; // the client may compress them
        require(copied >= least, "the backup copied " + copied + " bytes (expected: at least " + least + ")");
    }

    private JavaColumn java() {
        return Objects.requireNonNull(java, "only TernMQ has this row");
    }

    static void require(boolean condition, String fault) {
        if (!condition) {
            throw new IllegalStateException(fault);
        }
    }
}
