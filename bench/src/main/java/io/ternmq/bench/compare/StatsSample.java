package io.ternmq.bench.compare;

import io.ternmq.bench.measure.JsonLine;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;

/** The counters, at one time, of the TernMQ server that has the default ports. */
record StatsSample(long nanos, double sent, double logBytes) {
    private static final long POLL_MS = 200;
    private static final URI STATS = URI.create("http://127.0.0.1:8080/api/v1/stats");

    static StatsSample read() throws IOException, InterruptedException {
        for (int tries = 1; ; tries++) {
            try (InputStream in = STATS.toURL().openStream()) {
                JsonLine stats = JsonLine.parse(new String(in.readAllBytes(), StandardCharsets.UTF_8));
                return new StatsSample(
                        System.nanoTime(),
                        stats.number("sentMessages").orElseThrow(),
                        stats.number("logBytes").orElseThrow());
            } catch (IOException starting) {
                if (tries == 50) {
                    throw starting;
                }
                TimeUnit.MILLISECONDS.sleep(POLL_MS);
            }
        }
    }

    /** Waits until a running load has filled the log. */
    static void awaitLogBytes(double logBytes) throws IOException, InterruptedException {
        long progressNs = System.nanoTime();
        for (double before = 0; before < logBytes; ) {
            TimeUnit.MILLISECONDS.sleep(POLL_MS);
            StatsSample now = read();
            progressNs = now.logBytes > before ? now.nanos : progressNs;
            if (now.nanos - progressNs > TimeUnit.MINUTES.toNanos(1)) {
                throw new IOException("the log has stopped growing; see logs/load.err in the work directory");
            }
            before = now.logBytes;
        }
    }

    double sendsPerSecondSince(StatsSample before) {
        return (sent - before.sent) * 1e9 / (double) (nanos - before.nanos);
    }
}
