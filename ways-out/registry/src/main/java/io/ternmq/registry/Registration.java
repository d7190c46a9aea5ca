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
public final class Registration implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Registration.class);
    private static final int RENEWALS_IN_LIFE = 3;
    private static final long LOOK_MS = 1_000;
    /** The timeout for deregistration. */
    private static final long LEAVE_MS_MAX = 3_000;

    private final ServiceAddress address;
    private final Registry registry;
    private final Supplier<ServiceInstance> server;
    private final int looksToRenewal;
    private final CountDownLatch closing = new CountDownLatch(1);
    private final Thread thread = new Thread(this::run, "tern-registration");
    private final Outage outage = new Outage();
    private @Nullable ServiceInstance registered;
    private int looks;
    private boolean isTold;

    private Registration(
            ServiceAddress address, Registry registry, Duration timeToLive, Supplier<ServiceInstance> server) {
        this.address = address;
        this.registry = registry;
        this.looksToRenewal = (int) Math.max(1, timeToLive.toMillis() / RENEWALS_IN_LIFE / LOOK_MS);
        this.server = server;
        thread.setDaemon(true);
    }

    /**
     * Starts registering a server and returns immediately. Close the result before the server stops.
     *
     * @param timeToLive how long the server stays registered after its process dies; at least 3 seconds
     * @param server supplies the current state; polled every second
     */
    public static Registration start(
            ServiceAddress address, RegistryAccess access, Duration timeToLive, Supplier<ServiceInstance> server) {
        Registry registry = address.kind().open(address, access, timeToLive);
        Registration registration = new Registration(address, registry, timeToLive, server);
        registration.thread.start();
        return registration;
    }

    private void run() {
        try {
            do {
                update();
            } while (!closing.await(LOOK_MS, TimeUnit.MILLISECONDS));
            leave();
        } catch (InterruptedException hurried) {
            LOG.debug("Deregistration from {} was interrupted", address);
        }
    }

    private void update() throws InterruptedException {
        try {
            ServiceInstance now = server.get();
            if (!now.equals(registered)) {
                registry.register(now);
                tellOf(now);
                looks = 0;
            } else if (++looks >= looksToRenewal) {
                if (!registry.renew(now)) {
                    registered = null; // register again immediately
                    update();
                }
                looks = 0;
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

    private void tellOf(ServiceInstance now) {
        if (outage.ends() || !isTold) {
            LOG.info("Registered at {}: {}", address, now.address());
            isTold = true;
        }
        registered = now;
    }

    private void leave() throws InterruptedException {
        ServiceInstance last = registered;
        if (last == null) {
            return;
        }
        try {
            registry.remove(last);
        } catch (RefusedException unknownThere) {
            LOG.debug("Deregistration from {} was rejected; the server is no longer registered there", address, unknownThere);
        } catch (IOException | RuntimeException problem) {
            LOG.info("Deregistration from {} failed; the server stays listed until its TTL expires: {}", address, problem.getMessage());
        }
    }

    /** Deregisters the server if the registry is reachable. */
    @Override
    public void close() {
        closing.countDown();
        try {
            thread.join(LEAVE_MS_MAX);
            thread.interrupt();
        } catch (InterruptedException hurried) {
            thread.interrupt();
            Thread.currentThread().interrupt();
        }
    }
}
