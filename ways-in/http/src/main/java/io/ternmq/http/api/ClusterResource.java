package io.ternmq.http.api;

import io.ternmq.broker.access.Broker;
import io.ternmq.broker.access.Cluster;
import io.ternmq.http.call.Call;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.Problem;
import io.ternmq.http.call.ProblemException;
import io.ternmq.http.call.Shape;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** REST resource for cluster nodes and for draining the server. */
public final class ClusterResource {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterResource.class);
    private static final String NODES = Call.BASE + "/cluster/nodes";
    private static final String NODE = NODES + "/{node}";
    private static final String WRITES = Call.BASE + "/server/writes";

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
                        .answers(
                                Shape.list(Cluster.Node.class),
                                call -> call.then(
                                        broker.cluster().nodes(), nodes -> call.json(Map.of("items", nodes)))),
                Operation.post(
                                NODE + "/lead",
                                "Transfers leadership to a node. Responds before the transfer, which closes all " + "connections; poll the node list to see the new leader.")
                        .noted("cluster transfer", "node")
                        .answers(Shape.of(Cluster.Node.class), this::lead),
                Operation.delete(NODE, "Removes a node from the cluster permanently. Stop the node first.")
                        .noted("cluster remove", "node")
                        .answers(
                                Shape.NOTHING,
                                call -> call.then(broker.cluster().remove(call.path("node")), done -> call.done())),
                Operation.get(WRITES, "Returns whether the server's topics are advertised to producers.")
                        .answers(
                                Shape.of(Writes.class),
                                call -> call.json(new Writes(broker.writes().isOpen()))),
                Operation.put(
                                WRITES,
                                "Drains the server by withdrawing all topics from RocketMQ producers within 30 seconds, " + "or advertises them again. A restart also advertises them.")
                        .takes(Writes.class)
                        .noted("server writes", "")
                        .answers(Shape.of(Writes.class), this::write));
    }

    private void lead(Call call) {
        String address = call.path("node");
        call.then(broker.cluster().nodes(), nodes -> {
            Cluster.Node node = nodes.stream()
                    .filter(one -> one.address().equals(address) && !one.role().equals("silent"))
                    .findFirst()
                    .orElseThrow(() -> new ProblemException(Problem.wrongValue(
                            "node",
                            address,
                            "a reachable node of "
                                    + nodes.stream().map(Cluster.Node::address).toList())));
            if (!node.role().equals("leader")) {
                call.whenEnded(() -> handOver(address));
            }
            call.json(202, node);
        });
    }

    private void handOver(String address) {
        CompletableFuture<Void> unused = broker.cluster().handOver(address).whenComplete((done, failure) -> {
            if (failure != null) {
                LOG.warn("Leadership transfer to {} failed: {}", address, failure.getMessage());
            }
        });
    }

    private void write(Call call) {
        Writes wanted = call.body(Writes.class);
        if (wanted.offered) {
            broker.writes().open();
        } else {
            broker.writes().close();
        }
        call.json(wanted);
    }
}
