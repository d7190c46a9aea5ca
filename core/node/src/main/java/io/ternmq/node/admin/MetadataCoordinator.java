package io.ternmq.node.admin;

import io.ternmq.admin.AdminException;
import io.ternmq.broker.admin.MetadataSnapshot;
import io.ternmq.node.ShardHandle;
import io.ternmq.node.ShardRouter;
import io.ternmq.node.admin.merge.MetadataPush;
import io.ternmq.shard.catalog.Deletion;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Pushes metadata from this node, which may reach two leaders that cannot reach each other. It keeps no state: if this
 * node fails, the shards catch up on their own. Thread-safe.
 */
record MetadataCoordinator(ShardRouter router, AdminDispatcher dispatcher) implements MetadataPush {
    private static final Logger LOG = LoggerFactory.getLogger(MetadataCoordinator.class);

    @Override
    public void definitions(List<String> names, List<ShardHandle> shards) {
        try {
            apply(read(names), shards);
        } catch (AdminException failure) {
            LOG.debug("Cannot push {}; the shards will replicate them: {}", names, failure.detail());
        }
    }

    private MetadataSnapshot read(List<String> names) {
        return dispatcher
                .request(router.metadata(), new MetadataRequest.ReadMetadata(names))
                .get();
    }

    private void apply(MetadataSnapshot snapshot, List<ShardHandle> shards) {
        List<Supplier<Boolean>> started = shards.stream()
                .map(shard -> dispatcher.request(shard, new MetadataRequest.ApplyMetadata(snapshot)))
                .toList();
        for (Supplier<Boolean> response : started) {
            var _ = response.get();
        }
    }

    @Override
    public void deletions() {
        try {
            MetadataSnapshot snapshot = read(List.of());
            apply(snapshot, router.shards().subList(1, router.count()));
            List<Deletion> deletions = snapshot.deletions();
            if (!deletions.isEmpty()) {
                long version = deletions.get(deletions.size() - 1).version();
                var _ = dispatcher
                        .request(router.metadata(), new MetadataRequest.FinishDeletions(version))
                        .get();
            }
        } catch (AdminException failure) {
            throw new AdminException(
                    AdminException.Kind.UNAVAILABLE,
                    AdminException.PARTLY_DONE,
                    failure.detail() + " (applied by " + router.metadata().brokerName()
                            + "; the other shards follow as soon as they can)");
        }
    }
}
