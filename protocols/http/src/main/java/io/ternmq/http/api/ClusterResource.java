package io.ternmq.http.api;

import io.ternmq.broker.core.Broker;
import io.ternmq.broker.core.Cluster;
import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.Problem;
import io.ternmq.http.call.ProblemException;
import io.ternmq.http.call.ResponseSchema;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** REST resource for cluster nodes and for draining the server. */
public final class ClusterResource {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterResource.class);
    private static final String NODES = HttpCall.BASE + "/cluster/nodes";
    private static final String NODE = NODES + "/{node}";
    private static final String WRITES = HttpCall.BASE + "/server/writes";

    private final Broker broker;

    public ClusterResource(Broker broker) {
        this.broker = broker;
    }

    /**
     * Whether topics are advertised to producers.
     *
     * @param offered false while the server is drained: RocketMQ producers switch to another broker, and consumers
     *     continue
     */
    public record Writes(boolean offered) {}

    public List<Operation> operations() {
        return List.of(
                Operation.get(NODES, "Lists the cluster's nodes; empty for a standalone server.")
                        .responds(
                                ResponseSchema.list(Cluster.Node.class),
                                httpCall -> httpCall.then(
                                        broker.cluster().nodes(), nodes -> httpCall.json(Map.of("items", nodes)))),
                Operation.post(
                                NODE + "/lead",
                                "Transfers leadership to a node. Responds before the transfer, which closes all "
                                        + "connections; poll the node list to see the new leader.")
                        .audited("cluster transfer", "node")
                        .responds(ResponseSchema.of(Cluster.Node.class), this::requestTransfer),
                Operation.delete(NODE, "Removes a node from the cluster permanently. Stop the node first.")
                        .audited("cluster remove", "node")
                        .responds(
                                ResponseSchema.NOTHING,
                                httpCall -> httpCall.then(
                                        broker.cluster().remove(httpCall.path("node")), done -> httpCall.noContent())),
                Operation.get(WRITES, "Returns whether the server's topics are advertised to producers.")
                        .responds(
                                ResponseSchema.of(Writes.class),
                                httpCall ->
                                        httpCall.json(new Writes(broker.writes().isOpen()))),
                Operation.put(
                                WRITES,
                                "Drains the server by withdrawing all topics from RocketMQ producers within 30 seconds, "
                                        + "or advertises them again. A restart also advertises them.")
                        .accepts(Writes.class)
                        .audited("server writes", "")
                        .responds(ResponseSchema.of(Writes.class), this::setWrites));
    }

    private void requestTransfer(HttpCall httpCall) {
        String address = httpCall.path("node");
        httpCall.then(broker.cluster().nodes(), nodes -> {
            Cluster.Node node = nodes.stream()
                    .filter(one -> one.address().equals(address) && !one.role().equals("silent"))
                    .findFirst()
                    .orElseThrow(() -> new ProblemException(Problem.invalidValue(
                            "node",
                            address,
                            "a reachable node of "
                                    + nodes.stream().map(Cluster.Node::address).toList())));
            if (!node.role().equals("leader")) {
                httpCall.onEnd(() -> transferLeadership(address));
            }
            httpCall.json(202, node);
        });
    }

    private void transferLeadership(String address) {
        CompletableFuture<Void> unused = broker.cluster()
                .transferLeadership(address)
                .whenComplete((done, failure) -> {
                    if (failure != null) {
                        LOG.warn("Leadership transfer to {} failed: {}", address, failure.getMessage());
                    }
                });
    }

    private void setWrites(HttpCall httpCall) {
        Writes requested = httpCall.body(Writes.class);
        if (requested.offered) {
            broker.writes().open();
        } else {
            broker.writes().close();
        }
        httpCall.json(requested);
    }
}
