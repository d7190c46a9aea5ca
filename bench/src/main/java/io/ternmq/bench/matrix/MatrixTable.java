package io.ternmq.bench.matrix;

import io.ternmq.bench.measure.JsonLine;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Turns the lines of {@link MatrixLoad} into ratios. Not thread-safe. */
public final class MatrixTable {
    private static final int WORST_COUNT = 10;
    private static final double GROWTH_MAX = 12;
    private static final String FORMAT = "%-24s %-12s %8s %8s %9s %8s %8s %7s  %s";
    private static final String HEAD =
            String.format(FORMAT, "cell", "step", "units", "ms", "us/unit", "time x", "CPU x", "growth", "against");
    private static final Map<String, String> PLAIN_STEPS =
            Map.of("send", "send", "consume", "consume", "call", "one send");

    private final List<Step> steps = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();

    private record Step(String cell, double timeRatio, double growth, String line) {}

    /**
     * Adds a column, and returns its lines.
     *
     * @param peer the name of the peer, if {@code ofPeer} has its results
     */
    public List<String> add(String column, List<JsonLine> ours, String peer, List<JsonLine> ofPeer) {
        List<String> lines = new ArrayList<>(List.of(HEAD));
        Map<String, JsonLine> small = bySteps(ours, "small");
        Map<String, JsonLine> large = bySteps(ours, "large");
        Map<String, JsonLine> peers = bySteps(ofPeer, "large");
        large.forEach((key, step) -> {
            String plainStep = PLAIN_STEPS.get(step.text("baseline"));
            boolean hasPeer = peers.containsKey(key);
            boolean isSizedAlike = !hasPeer && !step.text("baseline").equals("call");
            JsonLine other = hasPeer ? peers.get(key) : large.get("plain " + plainStep);
            if (isSizedAlike && other != null) {
                other = interpolate(Objects.requireNonNull(small.get("plain " + plainStep)), other, step);
            }
            double timeRatio = each(step, "ns") / each(other, "ns");
            double growth = MatrixLoad.GROWTH * each(step, "ns") / each(small.get(key), "ns");
            String cell = step.text("row") + "/" + column;
            String line = String.format(
                    FORMAT,
                    cell,
                    step.text("step"),
                    number(value(step, "units"), 0),
                    number(value(step, "ns") / 1e6, 0),
                    number(each(step, "ns") / 1e3, 1),
                    number(timeRatio, 2),
                    number(cpu(step, hasPeer) / cpu(other, hasPeer), 2),
                    number(growth, 1),
                    hasPeer ? peer : "plain " + plainStep);
            steps.add(new Step(cell, timeRatio, growth, line));
            lines.add(line);
        });
        addFailures(column, ours, lines);
        addFailures(column + " on " + peer, ofPeer, lines);
        return lines;
    }

    /** Estimates a plain step with as many units as another, so that fixed costs, such as a start, count alike. */
    private static JsonLine interpolate(JsonLine small, JsonLine large, JsonLine like) {
        double units = value(like, "units");
        double share = Math.max(0, (units - value(small, "units")) / (value(large, "units") - value(small, "units")));
        var estimate = new JsonLine().put("units", units);
        for (String key : List.of("ns", "server_ns", "client_ns")) {
            double least = Math.min(value(small, key), value(large, key));
            estimate.put(key, least + share * (value(large, key) - least));
        }
        return estimate;
    }

    private static double value(JsonLine step, String key) {
        return step.number(key).orElseThrow();
    }

    private void addFailures(String column, List<JsonLine> results, List<String> lines) {
        for (JsonLine result : results) {
            if (result.number("ns").isEmpty()) {
                String line = "FAILED " + result.text("row") + "/" + column + ", " + result.text("failure");
                failures.add(line);
                lines.add(line);
            }
        }
    }

    private static Map<String, JsonLine> bySteps(List<JsonLine> results, String size) {
        Map<String, JsonLine> bySteps = new LinkedHashMap<>();
        results.stream()
                .filter(step ->
                        step.number("ns").isPresent() && step.text("size").equals(size))
                .forEach(step -> bySteps.put(step.text("row") + " " + step.text("step"), step));
        return bySteps;
    }

    /** A peer has the same client, so only the servers are compared with it. */
    private static double cpu(@Nullable JsonLine step, boolean hasPeer) {
        return each(step, "server_ns") + (hasPeer ? 0 : each(step, "client_ns"));
    }

    private static double each(@Nullable JsonLine step, String key) {
        return step == null ? Double.NaN : value(step, key) / value(step, "units");
    }

    private static String number(double value, int decimals) {
        return Double.isFinite(value) ? String.format(Locale.ROOT, "%." + decimals + "f", value) : "-";
    }

    public boolean hasFailures() {
        return !failures.isEmpty();
    }

    /** Returns the steps that grow too fast, the failures, and the worst step of each of the worst cells. */
    public List<String> summary() {
        List<String> lines = new ArrayList<>(List.of("More than 12 times as long at ten times the size:", HEAD));
        steps.stream().filter(step -> step.growth > GROWTH_MAX).forEach(step -> lines.add(step.line));
        lines.add("");
        lines.addAll(failures);
        lines.addAll(List.of(failures.size() + " cells failed. The ten worst cells:", HEAD));
        Set<String> shown = new HashSet<>();
        steps.stream()
                .filter(step -> Double.isFinite(step.timeRatio))
                .sorted(Comparator.comparingDouble(Step::timeRatio).reversed())
                .filter(step -> shown.add(step.cell))
                .limit(WORST_COUNT)
                .forEach(step -> lines.add(step.line));
        return lines;
    }
}
