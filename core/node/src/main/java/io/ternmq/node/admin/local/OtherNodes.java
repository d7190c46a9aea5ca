package io.ternmq.node.admin.local;

import io.ternmq.admin.HealthProblem;
import java.util.List;

/** The other nodes of a cluster, as a source of problems. Thread-safe. */
public interface OtherNodes {
    /** Those of a single server. */
    OtherNodes NONE = new OtherNodes() {
        @Override
        public String ownAddress() {
            return "";
        }

        @Override
        public Gathered gather(List<HealthProblem> own) {
            return new Gathered(List.of(), List.of());
        }
    };

    /**
     * @param conditions the problems of the nodes and between them, including the nodes that do not respond
     * @param sampled what the latest samples of their shards have found; see {@link NodeProblems#sampled}
     */
    record Gathered(List<HealthProblem> conditions, List<HealthProblem> sampled) {}

    String ownAddress();

    /** Returns whether this node has logged a problem between nodes, and must ask again to log its end. */
    default boolean hasOpenProblems() {
        return false;
    }

    /** Returns whether this node is still opening or copying the shard's log. */
    default boolean isOpening(int shard) {
        return false;
    }

    /**
     * Asks the other nodes for their lists. Needs no leader, and waits for at most three seconds.
     *
     * @param own what this node reports already
     */
    Gathered gather(List<HealthProblem> own);
}
