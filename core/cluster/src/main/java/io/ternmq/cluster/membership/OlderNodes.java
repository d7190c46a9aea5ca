package io.ternmq.cluster.membership;

import io.ternmq.cluster.config.ClusterSettings;
import io.ternmq.cluster.config.DifferentSettingsException;
import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.peer.LevelQuery;
import io.ternmq.protocol.upgrade.FeatureLevel;
import io.ternmq.shard.catalog.Catalog;
import java.io.IOException;
import java.util.List;

/**
 * Keeps a node from running beside nodes of an earlier version while their data needs a migration. This node would
 * migrate the data as soon as it leads, and would thereby stop the nodes that cannot read the result.
 */
public final class OlderNodes {
    private OlderNodes() {}

    /**
     * Asks the other members for their versions if the catalog is below {@link FeatureLevel#OLDEST_SERVED}. Blocks while
     * they do not respond. A member that is down does not count, because a stopped cluster must be able to start.
     *
     * @throws DifferentSettingsException if one of them runs an earlier version
     */
    public static void requireNone(ClusterSettings settings, Catalog catalog, List<NodeAddress> members)
            throws DifferentSettingsException {
        // The position is read first, because a new log has no level until its first entry.
        if (catalog.position() == 0 || catalog.featureLevel().isAtLeast(FeatureLevel.OLDEST_SERVED)) {
            return;
        }
        int level = catalog.featureLevel().number();
        for (NodeAddress member : members) {
            if (!member.equals(settings.own()) && isOlder(member, settings)) {
                throw new DifferentSettingsException("the cluster has feature level " + level + ", and " + member
                        + " runs an earlier version (expected for a rolling upgrade: version 0.5 at level "
                        + FeatureLevel.OLDEST_SERVED.number()
                        + "). Stop all nodes, and then start them with this version."
                        + " Or, without an outage, upgrade every node to 0.5 first, and run 'tern upgrade finalize'");
            }
        }
    }

    private static boolean isOlder(NodeAddress member, ClusterSettings settings) {
        try {
            return LevelQuery.newestOf(member, settings.identity()) <= FeatureLevel.OLDEST_SERVED.number();
        } catch (IOException unreachable) {
            return false;
        }
    }
}
