package io.ternmq.cli.bench;

import org.HdrHistogram.Histogram;

/**
 * The measurements of a benchmark, excluding warm-up.
 *
 * @param sentCount the acknowledged messages
 * @param errorCount the failed sends, including warm-up
 * @param sendNs the latency from send to acknowledgement
 * @param endToEndNs the latency from send to receipt
 */
record BenchResult(long sentCount, long errorCount, double seconds, Histogram sendNs, Histogram endToEndNs) {

    double perSecond() {
        return sentCount / seconds;
    }
}
