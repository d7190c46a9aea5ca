package io.ternmq.bench.engine;

/** Measures the seconds since its creation. */
final class Stopwatch {
    private final long startNs = System.nanoTime();

    double seconds() {
        return (System.nanoTime() - startNs) / 1e9;
    }
}
