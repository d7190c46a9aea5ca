package io.ternmq.bench.measure;

import java.util.Arrays;

/** The median of several measurements, which ignores outliers. */
public final class Median {
    private Median() {}

    /** Returns the median, or NaN for no values. */
    public static double of(double... values) {
        double[] sorted = values.clone();
        Arrays.sort(sorted);
        int middle = sorted.length / 2;
        if (sorted.length % 2 == 1) {
            return sorted[middle];
        }
        return sorted.length == 0 ? Double.NaN : (sorted[middle - 1] + sorted[middle]) / 2;
    }
}
