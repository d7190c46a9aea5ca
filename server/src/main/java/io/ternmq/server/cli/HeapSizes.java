package io.ternmq.server.cli;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Reconciles the launcher's heap sizes with the user's. The JVM takes the last value of each flag, and refuses to start
 * if the values contradict each other, as a server's {@code -Xms1g} does with a command's {@code -Xmx64m}. Here the
 * later source wins, and the sizes of the earlier ones are moved to fit.
 */
final class HeapSizes {
    private static final String MAX = "MaxHeapSize";

    /** The young generation may take that share of the heap, so that the old one has room too. */
    private static final double YOUNG_SHARE_MAX = 0.875;

    private static final List<Bound> BOUNDS = List.of(
            new Bound("InitialHeapSize", MAX, 1),
            new Bound("MinHeapSize", MAX, 1),
            new Bound("SoftMaxHeapSize", MAX, 1),
            new Bound("MaxNewSize", MAX, YOUNG_SHARE_MAX),
            new Bound("NewSize", MAX, YOUNG_SHARE_MAX),
            new Bound("MinHeapSize", "InitialHeapSize", 1),
            new Bound("NewSize", "MaxNewSize", 1));

    private static final long MIB = 1024 * 1024;

    /** Says that the flag {@code lower} must not exceed a share of the flag {@code upper}. */
    private record Bound(String lower, String upper, double share) {}

    private record Size(long bytes, int source, boolean isMoved) {}

    private HeapSizes() {}

    /**
     * Returns the options that replace the sizes which do not fit. A contradiction within one source is left for the JVM
     * to report.
     *
     * @param sources in the order in which the JVM reads them
     */
    static List<String> corrections(List<JvmFlags> sources) {
        Map<String, Size> sizes = new HashMap<>();
        for (int source = 0; source < sources.size(); source++) {
            for (Bound bound : BOUNDS) {
                for (String flag : List.of(bound.lower(), bound.upper())) {
                    if (sources.get(source).isSet(flag)) {
                        sizes.put(flag, new Size(sources.get(source).number(flag, 0), source, false));
                    }
                }
            }
        }
        sizes.values().removeIf(size -> size.bytes() == 0); // leaves the choice to the JVM
        // A maximum that has to grow must do so before anything shrinks to fit it.
        BOUNDS.forEach(bound -> fit(sizes, bound, true));
        BOUNDS.forEach(bound -> fit(sizes, bound, false));
        List<String> options = new ArrayList<>();
        sizes.forEach((flag, size) -> {
            if (size.isMoved()) {
                options.add("-XX:" + flag + "=" + size.bytes());
            }
        });
        return options;
    }

    private static void fit(Map<String, Size> sizes, Bound bound, boolean raises) {
        Size lower = sizes.get(bound.lower());
        Size upper = sizes.get(bound.upper());
        if (lower == null || upper == null || lower.bytes() <= upper.bytes() * bound.share()) {
            return;
        }
        if (raises && lower.source() > upper.source()) {
            long mib = (long) Math.ceil(lower.bytes() / bound.share() / MIB);
            sizes.put(bound.upper(), new Size(mib * MIB, upper.source(), true));
        } else if (!raises && (lower.source() < upper.source() || upper.isMoved())) {
            sizes.put(bound.lower(), new Size((long) (upper.bytes() * bound.share()), lower.source(), true));
        }
    }
}
