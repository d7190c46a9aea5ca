package io.ternmq.http.shards;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Merges the cluster's nodes: each is listed once, with the shards that it replicates and leads. */
final class MergedNodes {
    private static final String ADDRESS = "address";
    private static final String LEADS = "leads";
    private static final String HAS = "has";
    private static final Merge NODE =
            Merge.first().sum("behind", "logBytes").all(LEADS).all(HAS);

    private MergedNodes() {}

    /** @param responses one per shard; a node serves each shard on a separate port */
    static ClusterResponse list(Shards cluster, List<ShardResponse> responses) {
        Map<String, ObjectNode> nodes = new TreeMap<>();
        for (ShardResponse response : ShardResponses.successful(responses)) {
            int portOffset = response.from().port() - cluster.metadataShard().port();
            for (JsonNode item : response.json().path("items")) {
                ObjectNode node = ((ObjectNode) item)
                        .put(ADDRESS, shiftPort(item.path(ADDRESS).asText(), -portOffset));
                ArrayNode replicas = node.putArray(HAS);
                if (!node.path("role").asText().equals("copies")) {
                    replicas.add(response.from().broker());
                }
                ArrayNode leads = node.putArray(LEADS);
                if (node.path("role").asText().equals("leader")) {
                    leads.add(response.from().broker());
                }
                nodes.merge(node.path(ADDRESS).asText(), node, NODE::apply);
            }
        }
        return ClusterResponse.of(ClusterResponse.list(nodes.values()), responses);
    }

    /** Returns the address with its port shifted by an offset. */
    static String shiftPort(String address, int portOffset) {
        int colon = address.lastIndexOf(':') + 1;
        return address.substring(0, colon) + (Integer.parseInt(address.substring(colon)) + portOffset);
    }
}
