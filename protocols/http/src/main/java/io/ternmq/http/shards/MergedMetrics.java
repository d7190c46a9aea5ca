package io.ternmq.http.shards;

import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Merges the Prometheus metrics of all shards. Each series has its shard's broker name as {@code node_id}, regardless
 * of which node or port is scraped. Process metrics appear once per node that leads a shard.
 */
final class MergedMetrics implements ClusterOperation {
    private static final List<String> PROCESS_PREFIXES = List.of("jvm_", "process_", "system_", "disk_");
    private static final String HELP = "# HELP ";
    private static final String END = "# EOF";
    private static final String UP = "ternmq_shard_up";

    private final String labels;

    /** @param cluster the cluster name, a label of every series */
    MergedMetrics(String cluster) {
        this.labels = "{cluster=\"" + cluster + "\",node_type=\"broker\",node_id=\"";
    }

    @Override
    public CompletableFuture<ClusterResponse> execute(Shards cluster, ShardRequest request) {
        return cluster.requestAll(request, responses -> {
            List<ShardResponse> done = ShardResponses.successful(responses);
            Map<String, StringBuilder> families = new LinkedHashMap<>();
            Set<String> nodes = new HashSet<>();
            for (ShardResponse response : done) {
                boolean isNewNode = nodes.add(cluster.leaderNode(response.from()));
                add(families, response.body().toString(StandardCharsets.UTF_8), isNewNode);
            }
            boolean isOpenMetrics = done.get(0).type().startsWith("application/openmetrics-text");
            Buffer page = Buffer.buffer();
            page.appendString(HELP + UP + " 1 while the shard is reachable\n# TYPE " + UP + " gauge\n");
            responses.forEach(response -> page.appendString(
                    UP + labels + response.from().broker() + "\"} " + (response.isUnavailable() ? 0 : 1) + "\n"));
            families.values().forEach(family -> page.appendString(family.toString()));
            return new ClusterResponse(200, done.get(0).type(), isOpenMetrics ? page.appendString(END + "\n") : page);
        });
    }

    /** The samples of a metric family must be contiguous. */
    private static void add(Map<String, StringBuilder> families, String text, boolean isNewNode) {
        StringBuilder family = new StringBuilder();
        boolean isKnown = false;
        int begin = 0;
        while (begin < text.length()) {
            int end = text.indexOf('\n', begin) + 1;
            end = end == 0 ? text.length() : end;
            if (text.startsWith(HELP, begin)) {
                String name = text.substring(begin + HELP.length(), text.indexOf(' ', begin + HELP.length()));
                isKnown = families.containsKey(name);
                family = isNewNode || PROCESS_PREFIXES.stream().noneMatch(name::startsWith)
                        ? families.computeIfAbsent(name, missing -> new StringBuilder())
                        : new StringBuilder();
            }
            boolean isComment = text.charAt(begin) == '#';
            if (!isComment || (!isKnown && !text.startsWith(END, begin))) {
                family.append(text, begin, end);
            }
            begin = end;
        }
    }
}
