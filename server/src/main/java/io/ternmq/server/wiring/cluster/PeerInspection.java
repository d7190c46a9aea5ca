package io.ternmq.server.wiring.cluster;

import io.ternmq.admin.HealthProblem;
import io.ternmq.admin.NodeReport;
import io.ternmq.cluster.ClusterNode;
import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.config.NodeIdentity;
import io.ternmq.cluster.control.ShardsControl;
import io.ternmq.node.admin.local.NodeProblems;
import io.ternmq.protocol.codec.RecordCodec;
import io.ternmq.server.diagnostics.NodeInspector;
import io.ternmq.server.settings.Version;
import io.ternmq.server.wiring.NodeRuntime;
import java.io.IOException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Carries a {@link NodeInspector}'s results and a node's problems between the nodes of a cluster. */
final class PeerInspection {
    private static final String REPORT = "report";
    private static final String FILES = "files";
    private static final String PROBLEMS = "problems";

    private PeerInspection() {}

    record SupportFiles(Map<String, String> byName) {}

    /**
     * A node's own list of problems.
     *
     * @param zone empty if the node has none
     * @param timeMs the node's clock while it responded
     */
    record ProblemReport(
            String version, String zone, long timeMs, List<HealthProblem> conditions, List<HealthProblem> sampled) {}

    /** Returns an empty response if the request comes from a newer version and is unknown here. */
    static String respond(NodeRuntime runtime, String zone, String request) {
        NodeInspector inspector = runtime.inspector();
        NodeProblems problems = runtime.services().problems();
        return switch (request) {
            case REPORT -> encode(inspector.report(true));
            case FILES -> encode(new SupportFiles(inspector.supportFiles()));
            case PROBLEMS ->
                encode(new ProblemReport(
                        Version.current(), zone, runtime.clock().time(), problems.conditions(), problems.sampled()));
            default -> "";
        };
    }

    static NodeReport report(NodeAddress own, NodeAddress node, @Nullable NodeIdentity identity) throws IOException {
        return RecordCodec.decode(request(own, node, identity, REPORT), NodeReport.class);
    }

    static Map<String, String> files(NodeAddress own, NodeAddress node, @Nullable NodeIdentity identity)
            throws IOException {
        return RecordCodec.decode(request(own, node, identity, FILES), SupportFiles.class)
                .byName();
    }

    static ProblemReport problems(ClusterNode own, NodeAddress node, long timeoutMs) throws IOException {
        String response = own.requestInspection(node, PROBLEMS, timeoutMs);
        if (response == null) {
            throw new IOException(node + " runs a version before 0.5");
        }
        return RecordCodec.decode(Base64.getDecoder().decode(response), ProblemReport.class);
    }

    private static String encode(Object value) {
        return Base64.getEncoder().encodeToString(RecordCodec.encode(value));
    }

    private static byte[] request(NodeAddress own, NodeAddress node, @Nullable NodeIdentity identity, String request)
            throws IOException {
        try (ShardsControl shards = ShardsControl.connect(own, identity)) {
            return Base64.getDecoder().decode(shards.inspect(node, request));
        }
    }
}
