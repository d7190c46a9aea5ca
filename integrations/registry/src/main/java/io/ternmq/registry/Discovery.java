package io.ternmq.registry;

import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Discovers the servers registered under a service name. From the first lookup on, a background thread watches for
 * changes. While the registry is unreachable or lists no server, the last known servers remain in use. Thread-safe.
 */
public final class Discovery implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Discovery.class);

    private static final Comparator<ServiceInstance> LEADERS_FIRST =
            Comparator.comparing(ServiceInstance::isLeader).reversed().thenComparing(ServiceInstance::address);

    private final ServiceAddress address;
    private final Registry registry;
    private final RegistryWatch watch = new RegistryWatch("tern-discovery", this::poll, this::end);
    private final RegistryOutage outage = new RegistryOutage();
    private volatile CompletableFuture<List<ServiceInstance>> known = new CompletableFuture<>();

    /**
     * Creates the client without contacting the registry.
     *
     * @throws IllegalArgumentException as {@link ServiceAddress#check} does
     */
    public Discovery(ServiceAddress address, RegistryAccess access) {
        this.address = address;
        this.registry = address.kind().open(address, access, Duration.ZERO);
    }

    /**
     * Returns the known servers: at least one, leaders first. The future completes after the registry's first
     * response, and fails with an {@link IOException} as long as no server has ever been found.
     */
    public CompletableFuture<List<ServiceInstance>> servers() {
        watch.start();
        return known;
    }

    private void end() {
        publish(CompletableFuture.failedFuture(new IOException("closed")));
        registry.close();
    }

    private void poll() throws InterruptedException {
        try {
            List<ServiceInstance> found = registry.find(RegistryWatch.CHANGE_WAIT).stream()
                    .sorted(LEADERS_FIRST)
                    .toList();
            if (outage.ends()) {
                LOG.info("Registry {} is reachable again", address);
            }
            publish(
                    found.isEmpty()
                            ? CompletableFuture.failedFuture(
                                    new IOException("no server that this client may see is registered at " + address))
                            : CompletableFuture.completedFuture(found));
        } catch (IOException | RuntimeException problem) {
            // Log only if servers are known. While none are known, the caller receives the error instead.
            if (isKnown() && outage.begins(problem)) {
                LOG.warn(
                        "Server lookup at {} failed, retrying and using the last known servers: {}",
                        address,
                        problem.getMessage());
            }
            publish(CompletableFuture.failedFuture(new IOException(address + ": " + problem.getMessage(), problem)));
        }
    }

    private boolean isKnown() {
        return known.isDone() && !known.isCompletedExceptionally();
    }

    /** Makes a lookup result visible to callers. A failure never replaces a known server list. */
    private void publish(CompletableFuture<List<ServiceInstance>> result) {
        CompletableFuture<List<ServiceInstance>> before = known;
        if (!result.isCompletedExceptionally() || !isKnown()) {
            known = result;
        }
        if (!before.isDone()) { // callers are waiting for the first result
            CompletableFuture<?> _ = result.whenComplete((servers, failure) -> {
                if (failure == null) {
                    before.complete(servers);
                } else {
                    before.completeExceptionally(failure);
                }
            });
        }
    }

    @Override
    public void close() {
        watch.close();
    }
}
