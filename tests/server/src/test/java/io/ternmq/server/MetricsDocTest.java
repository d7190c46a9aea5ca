package io.ternmq.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.admin.common.DiscardReason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Keeps {@code docs/reference/metrics.md} complete. A new metric needs a row there. */
class MetricsDocTest {
    private static final Path ROOT = Path.of("..", "..");
    private static final Pattern ROW = Pattern.compile("(?m)^\\| `(\\w+)` \\| (\\w+) \\|([^|]*)\\|");
    private static final Pattern OWN_NAME = Pattern.compile("\"((?:ternmq|rocketmq)_\\w+)\"");
    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"(?:[^\"\\\\]|\\\\.)*+\"");
    private static final Set<String> COMMON_LABELS = Set.of("cluster", "node_type", "node_id", "le");
    private static final String LAG_LABELS = "consumer_group, topic, is_retry, is_system";

    private record Metric(String type, Set<String> labels) {}

    @Test
    void thePageHasTheTypeAndLabelsOfEveryMetricThatAServerReports(@TempDir Path folder) throws Exception {
        try (var server = ServerFixture.start(folder)) {
            var http = new HttpApi(server.server().httpPorts().get(0), "");
            http.text("POST", "topics/orders/messages", "{\"body\": \"now\"}");
            http.text("POST", "topics/orders/messages?delay=1h", "{\"body\": \"later\"}");
            http.text("POST", "groups/billing/take?topic=orders&wait=20s", "");

            Map<String, Metric> scraped = await().until(
                            () -> parse(http.text("GET", "/metrics", "")),
                            metrics -> metrics.containsKey("rocketmq_consumer_lag_messages"));

            Map<String, Metric> documented = documented();
            assertThat(documented).containsAllEntriesOf(scraped);
            if (Files.isReadable(Path.of("/proc/self/io"))) { // other systems lack some metrics of the process
                assertThat(scraped.keySet())
                        .containsAll(documented.keySet().stream()
                                .filter(name -> !isOwn(name) && !name.contains("_gc_")) // depends on the collector
                                .toList());
            }
        }
    }

    /** Covers the metrics that only a cluster, a backup or a fault brings about. */
    @Test
    void thePageHasExactlyTheMetricsThatTheSourcesName() throws IOException {
        Set<String> named = new TreeSet<>();
        for (Path source : MainSources.all()) {
            OWN_NAME.matcher(Files.readString(source)).results().forEach(name -> named.add(name.group(1)));
        }
        assertThat(documented().keySet().stream()
                        .filter(MetricsDocTest::isOwn)
                        .map(name -> name.replaceFirst("_total$", "")))
                .containsExactlyInAnyOrderElementsOf(named);
    }

    @Test
    void thePageExplainsEveryReasonForADiscard() throws IOException {
        assertThat(Files.readString(ROOT.resolve("docs/reference/metrics.md")))
                .contains(Stream.of(DiscardReason.values())
                        .map(reason -> "\n| `" + reason.label() + "` |")
                        .toList());
    }

    private static boolean isOwn(String name) {
        return OWN_NAME.matcher('"' + name + '"').matches();
    }

    private static Map<String, Metric> documented() throws IOException {
        return ROW.matcher(Files.readString(ROOT.resolve("docs/reference/metrics.md")))
                .results()
                .collect(Collectors.toMap(
                        row -> row.group(1),
                        row -> new Metric(
                                row.group(2),
                                Stream.of(row.group(3)
                                                .replace("see above", LAG_LABELS)
                                                .split("[, ]+"))
                                        .filter(label -> !label.isEmpty())
                                        .collect(Collectors.toSet()))));
    }

    private static Map<String, Metric> parse(String exposition) {
        Map<String, Metric> metrics = new TreeMap<>();
        Set<String> labels = new TreeSet<>();
        for (String line : exposition.lines().toList()) {
            if (line.startsWith("# TYPE ")) {
                String[] words = line.split(" ", -1);
                labels = new TreeSet<>();
                metrics.put(words[2], new Metric(words[3], labels));
            } else if (!line.startsWith("#")) {
                LABEL.matcher(line)
                        .results()
                        .map(label -> label.group(1))
                        .filter(label -> !COMMON_LABELS.contains(label))
                        .forEach(labels::add);
            }
        }
        return metrics;
    }
}
