package io.ternmq.bench.compare;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Formats the comparison as a Markdown table. */
final class ComparisonTable {
    private static final String HEAD = "| figure | TernMQ | RocketMQ | ratio | target | null responder | met |";
    private static final String RULE = "|---|---:|---:|---:|---|---:|---|";

    private final Results results;

    ComparisonTable(Results results) {
        this.results = results;
    }

    /** Returns one row for each metric that has a result. */
    List<String> lines() {
        List<String> lines = new ArrayList<>(List.of(HEAD, RULE));
        for (TableMetric tableMetric : TableMetric.values()) {
            double ternMq = of(tableMetric, "TernMQ");
            double rocketMq = of(tableMetric, "RocketMQ");
            if (!Double.isNaN(ternMq) || !Double.isNaN(rocketMq)) {
                lines.add(row(tableMetric, ternMq, rocketMq));
            }
        }
        return lines;
    }

    private String row(TableMetric tableMetric, double ternMq, double rocketMq) {
        double ceiling = results.median(tableMetric.workload().ceiling().label(), "null", tableMetric.key());
        return "| "
                + String.join(
                        " | ",
                        tableMetric.title(),
                        text(ternMq),
                        text(rocketMq),
                        ratio(ternMq / rocketMq),
                        tableMetric.target().toString(),
                        text(ceiling),
                        met(tableMetric.target(), ternMq, rocketMq, ceiling))
                + " |";
    }

    private double of(TableMetric tableMetric, String contender) {
        return results.median(tableMetric.workload().label(), contender, tableMetric.key());
    }

    private static String met(Target target, double ternMq, double rocketMq, double ceiling) {
        if (Double.isNaN(ternMq) || (Double.isNaN(rocketMq) && !target.isAbsolute())) {
            return "";
        }
        return target.isMet(ternMq, rocketMq, ceiling) ? "yes" : "no";
    }

    private static String ratio(double ratio) {
        return Double.isNaN(ratio) ? "" : String.format(Locale.ROOT, "%.2f ×", ratio);
    }

    private static String text(double number) {
        if (Double.isNaN(number)) {
            return "";
        }
        return String.format(Locale.ROOT, number >= 100 ? "%,.0f" : number >= 10 ? "%.1f" : "%.2f", number);
    }
}
