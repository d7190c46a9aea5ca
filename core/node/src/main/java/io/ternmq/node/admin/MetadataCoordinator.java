package io.ternmq.node.admin;

import io.ternmq.admin.AdminException;
import io.ternmq.broker.admin.MetadataReplicator;
import io.ternmq.broker.admin.MetadataSnapshot;
import io.ternmq.node.ShardHandle;
import io.ternmq.node.ShardRouter;
import io.ternmq.node.admin.merge.MetadataPush;
import io.ternmq.shard.catalog.Deletion;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Pushes metadata from this node, which may reach two leaders that cannot reach each other. It keeps no state: if this
 * node fails, the shards catch up on their own. Thread-safe.
 */
record MetadataCoordinator(ShardRouter router, AdminDispatcher dispatcher) implements MetadataPush {
    private static final Logger LOG = LoggerFactory.getLogger(MetadataCoordinator.class);
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(30);
    private static final int POLLS_MAX = 200;

    @Override
    public void definitions(String name, List<ShardHandle> shards) {
        try {
            Optional<MetadataSnapshot> snapshot = read(List.of(name));
            if (snapshot.isPresent()) {
                for (Supplier<Optional<Boolean>> started : apply(snapshot.get(), shards)) {
                    var unused = started.get();
                }
            }
        } catch (AdminException failure) {
            LOG.debug("Cannot push '{}'; the shards will replicate it: {}", name, failure.detail());
        }
    }

    private Optional<MetadataSnapshot> read(List<String> names) {
        return dispatcher
                .request(router.metadata(), new MetadataRequest.ReadMetadata(names))
                .get();
    }

    private List<Supplier<Optional<Boolean>>> apply(MetadataSnapshot snapshot, List<ShardHandle> shards) {
        return shards.stream()
                .map(shard -> dispatcher.request(shard, new MetadataRequest.ApplyMetadata(snapshot)))
                .toList();
    }

    @Override
    public void deletions(Consumer<ShardHandle> outdated) {
        try {
            applyEverywhere(outdated);
        } catch (AdminException failure) {
            throw new AdminException(
                    AdminException.Kind.UNAVAILABLE,
                    AdminException.PARTLY_DONE,
                    failure.detail() + " (applied by " + router.metadata().brokerName()
                            + "; the other shards follow as soon as they can)");
        }
    }

    private void applyEverywhere(Consumer<ShardHandle> outdated) {
        ShardHandle metadata = router.metadata();
        List<ShardHandle> others = router.shards().subList(1, router.count());
        Optional<MetadataSnapshot> listed = read(List.of());
        if (listed.isEmpty()) {
            others.forEach(outdated);
        }
        MetadataSnapshot snapshot = listed.orElseGet(() -> MetadataSnapshot.ofNames(
                metadata.catalog(), others.stream().map(ShardHandle::catalog).toList(), List.of()));
        List<Deletion> deletions = snapshot.deletions();
        List<Supplier<Optional<Boolean>>> started = apply(snapshot, others);
        for (int i = 0; i < others.size(); i++) {
            if (started.get(i).get().isEmpty()) {
                if (listed.isPresent()) {
                    outdated.accept(others.get(i));
                }
                awaitReplication(others.get(i), deletions);
            }
        }
        if (listed.isPresent() && !deletions.isEmpty()) {
            long version = deletions.get(deletions.size() - 1).version();
            var unused = dispatcher
                    .request(metadata, new MetadataRequest.FinishDeletions(version))
                    .get();
        }
    }

    /** Waits for a leader of an older version, which reads the deletions from its own replica. */
    private static void awaitReplication(ShardHandle shard, List<Deletion> deletions) {
        for (int polls = 0;
                !deletions.stream().allMatch(deletion -> MetadataReplicator.hasApplied(shard.catalog(), deletion));
                polls++) {
            if (polls == POLLS_MAX) {
                throw new AdminException(
                        AdminException.Kind.UNAVAILABLE,
                        AdminException.SHARD_UNREACHABLE,
                        shard.brokerName() + ": has not applied the deletion yet");
            }
            LockSupport.parkNanos(POLL_NS);
        }
    }
}
