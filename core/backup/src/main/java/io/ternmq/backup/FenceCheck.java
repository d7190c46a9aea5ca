package io.ternmq.backup;

import io.ternmq.admin.BackupAdmin.Site;
import io.ternmq.broker.admin.ShardAccess;
import io.ternmq.broker.core.Broker;
import io.ternmq.node.Node;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.state.StateTable;
import io.ternmq.shard.SiteFence;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Looks for a fence in the node's backup destination before a shard accepts sends. Thread-safe. */
public final class FenceCheck {
    /** A process's first request must load classes and connect. */
    private static final long FIRST_WAIT_MS = 3_000;
    /** An outage of the destination lengthens an election by this much. */
    private static final long WAIT_MS = 500;

    private static final Logger LOG = LoggerFactory.getLogger(FenceCheck.class);

    private final BackupSettings settings;
    private final Node node;
    private final AtomicBoolean isFirst = new AtomicBoolean(true);

    public FenceCheck(BackupSettings settings, Node node) {
        this.settings = settings;
        this.node = node;
    }

    /** Fences the shard if its site has been replaced. If that is unknown, the continuous backup fences it later. */
    public void run(int number, Broker broker) {
        if (!settings.isContinuous() || broker.catalog().table().contains(SiteFence.KEY)) {
            return;
        }
        try {
            StateTable metadata =
                    (number == 0 ? broker.catalog() : node.router().metadata().catalog()).table();
            Site site = metadata.get(SiteState.KEY);
            if (site != null) {
                Optional.ofNullable(metadata.get(SiteFence.KEY))
                        .or(() -> storedSuccessor(site))
                        .ifPresent(successor ->
                                new ShardAccess(broker).<String>execute(outcome -> new SiteFence(successor, outcome)));
            }
        } catch (RejectedException e) {
            LOG.warn("Failed to check whether a standby has replaced shard {}: {}", number, e.detail());
        }
    }

    private Optional<String> storedSuccessor(Site site) {
        BackupStore store = BackupStore.of(settings.destination(), node.clock());
        try {
            return Bounded.call(
                    isFirst.getAndSet(false) ? FIRST_WAIT_MS : WAIT_MS,
                    () -> Optional.ofNullable(Fence.read(store, site.id())).map(Fence::successor));
        } catch (IOException e) {
            LOG.warn(
                    "Failed to look for a fence in {}, accepting sends meanwhile: {}",
                    store.location(),
                    e.getMessage());
            return Optional.empty();
        }
    }
}
