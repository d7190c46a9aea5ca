package io.ternmq.registry;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a server registered until closed. A background thread does the work, so a slow or unreachable registry blocks
 * nothing; the server is registered again when the registry recovers.
 */
public final class RegistryRegistration implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(RegistryRegistration.class);
    static final int RENEWALS_PER_TTL = 3;
    private static final long POLL_MS = 1_000;
    private static final long DEREGISTER_MS_MAX = 3_000;

    private final ServiceAddress address;
    private final Registry registry;
    private final Supplier<ServiceInstance> server;
    private final int pollsPerRenewal;
    private final CountDownLatch closing = new CountDownLatch(1);
    private final Thread thread = new Thread(this::run, "tern-registration");
    private final RegistryOutage outage = new RegistryOutage();
    private @Nullable ServiceInstance registered;
    private int polls;
    private boolean isLogged;

    private RegistryRegistration(
            ServiceAddress address, Registry registry, Duration timeToLive, Supplier<ServiceInstance> server) {
        this.address = address;
        this.registry = registry;
        this.pollsPerRenewal = (int) Math.max(1, timeToLive.toMillis() / RENEWALS_PER_TTL / POLL_MS);
        this.server = server;
        thread.setDaemon(true);
    }

    /**
     * Starts registering a server and returns immediately. Close the result before the server stops.
     *
     * @param timeToLive how long the server stays registered after its process dies; at least 3 seconds
     * @param server supplies the current state; polled every second
     */
    public static RegistryRegistration start(
            ServiceAddress address, RegistryAccess access, Duration timeToLive, Supplier<ServiceInstance> server) {
        Registry registry = address.kind().open(address, access, timeToLive);
        RegistryRegistration registration = new RegistryRegistration(address, registry, timeToLive, server);
        registration.thread.start();
        return registration;
    }

    private void run() {
        try {
            do {
                update();
            } while (!closing.await(POLL_MS, TimeUnit.MILLISECONDS));
            deregister();
        } catch (InterruptedException interrupted) {
            LOG.debug("Deregistration from {} was interrupted", address);
        } finally {
            registry.close();
        }
    }

    private void update() throws InterruptedException {
        try {
            ServiceInstance now = server.get();
            if (!now.equals(registered)) {
                registry.register(now);
                onRegistered(now);
                polls = 0;
            } else if (++polls >= pollsPerRenewal) {
                if (!registry.renew(now)) {
                    registered = null; // register again immediately
                    update();
                }
                polls = 0;
            }
        } catch (IOException | RuntimeException problem) {
            registered = null;
            if (outage.begins(problem)) {
                LOG.warn(
                        "Registration at {} failed, retrying; the server is otherwise unaffected: {}",
                        address,
                        problem.getMessage());
            }
        }
    }

    private void onRegistered(ServiceInstance now) {
        if (outage.ends() || !isLogged) {
            LOG.info("Registered at {}: {}", address, now.address());
            isLogged = true;
        }
        registered = now;
    }

    private void deregister() throws InterruptedException {
        ServiceInstance last = registered;
        if (last == null) {
            return;
        }
        try {
            registry.remove(last);
        } catch (RegistryRejectedException rejected) {
            LOG.debug(
                    "Deregistration from {} was rejected; assuming that the entry is already gone", address, rejected);
        } catch (IOException | RuntimeException problem) {
            LOG.info(
                    "Deregistration from {} failed; the server stays listed until its TTL expires: {}",
                    address,
                    problem.getMessage());
        }
    }

    /** Deregisters the server if the registry is reachable. */
    @Override
    public void close() {
        closing.countDown();
        try {
            thread.join(DEREGISTER_MS_MAX);
            thread.interrupt();
        } catch (InterruptedException interrupted) {
            thread.interrupt();
            Thread.currentThread().interrupt();
        }
    }
}
