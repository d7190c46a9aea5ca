package io.ternmq.registry;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A registry in ZooKeeper. A server is the ephemeral node {@code /SERVICE/HOST:PORT} with an {@link InstanceJson}, and
 * the time to live is the session timeout.
 *
 * <p>If credentials are configured, only that user may change the created nodes or list the service's entries. The
 * entries themselves are readable, so that the ACL of the service's node alone decides who can discover servers.
 */
final class ZooKeeperRegistry implements Registry {

    private static final Logger LOG = LoggerFactory.getLogger(ZooKeeperRegistry.class);
    private static final Duration READER_SESSION_TIMEOUT = Duration.ofSeconds(15);
    private static final int ANY_VERSION = -1;
    private static final Id ANYONE = new Id("world", "anyone");
    private static final Id CREATOR = new Id("auth", "");

    private final ServiceAddress address;
    private final String path;
    private final RegistryAccess access;
    private final Duration sessionTimeout;
    private final Semaphore events = new Semaphore(0);
    private @Nullable ZooKeeperSession session;
    private boolean isWatching;
    private long reportedTimeoutMs;

    private interface Call<T> {
        T on(ZooKeeper client) throws KeeperException, InterruptedException;
    }

    ZooKeeperRegistry(ServiceAddress address, RegistryAccess access, Duration timeToLive) {
        this.address = address;
        this.path = "/" + address.service();
        this.access = access;
        this.sessionTimeout = timeToLive.isZero() ? READER_SESSION_TIMEOUT : timeToLive;
    }

    @Override
    public void register(ServiceInstance instance) throws IOException, InterruptedException {
        String node = node(instance);
        byte[] data = InstanceJson.write(instance).getBytes(StandardCharsets.UTF_8);
        Object _ = call(client -> {
            reportChangedTimeout(client.getSessionTimeout());
            createIfAbsent(client, path, false);
            Stat found = client.exists(node, false);
            if (isOwn(client, found)) {
                return client.setData(node, data, ANY_VERSION);
            }
            Op create = Op.create(node, data, acl(true), CreateMode.EPHEMERAL);
            // Replaces the node of an earlier session, which would disappear when that session expires.
            return client.multi(found == null ? List.of(create) : List.of(Op.delete(node, ANY_VERSION), create));
        });
    }

    /** Only warns, because a server that is not registered at all would serve no clients. */
    private void reportChangedTimeout(long grantedMs) {
        if (grantedMs != sessionTimeout.toMillis() && grantedMs != reportedTimeoutMs) {
            reportedTimeoutMs = grantedMs;
            LOG.warn(
                    "registry.time-to-live is {} ms, but ZooKeeper grants {} ms. Change the setting, or ZooKeeper's {}",
                    sessionTimeout.toMillis(),
                    grantedMs,
                    grantedMs < sessionTimeout.toMillis() ? "maxSessionTimeout" : "minSessionTimeout");
        }
    }

    private void createIfAbsent(ZooKeeper client, String node, boolean isReadable)
            throws KeeperException, InterruptedException {
        try {
            if (!node.isEmpty() && client.exists(node, false) == null) {
                createIfAbsent(client, node.substring(0, node.lastIndexOf('/')), true);
                var _ = client.create(node, new byte[0], acl(isReadable), CreateMode.PERSISTENT);
            }
        } catch (KeeperException.NodeExistsException createdByAnother) {
            return;
        }
    }

    /**
     * Returns the ACL for a new node. Avoids {@code List.of}, which throws when ZooKeeper calls {@code contains(null)}.
     */
    private List<ACL> acl(boolean isReadable) {
        if (access.credentials().isEmpty()) {
            return Arrays.asList(new ACL(Perms.ALL, ANYONE));
        }
        ACL own = new ACL(Perms.ALL, CREATOR);
        return isReadable ? Arrays.asList(own, new ACL(Perms.READ, ANYONE)) : Arrays.asList(own);
    }

    /** The client renews the session by itself, so this only checks that the node still exists. */
    @Override
    public boolean renew(ServiceInstance instance) throws IOException, InterruptedException {
        return call(client -> isOwn(client, client.exists(node(instance), false)));
    }

    private static boolean isOwn(ZooKeeper client, @Nullable Stat node) {
        return node != null && node.getEphemeralOwner() == client.getSessionId();
    }

    @Override
    public void remove(ServiceInstance instance) {
        close();
    }

    private String node(ServiceInstance instance) {
        return path + "/" + instance.address();
    }

    @Override
    public List<ServiceInstance> find(Duration waitMax) throws IOException, InterruptedException {
        return watch(waitMax, client -> {
            List<ServiceInstance> found = new ArrayList<>();
            for (String child :
                    client.exists(path, true) == null ? List.<String>of() : client.getChildren(path, true)) {
                instance(client, path + "/" + child)
                        .filter(ServiceInstance::isReady)
                        .ifPresent(found::add);
            }
            return found;
        });
    }

    private static Optional<ServiceInstance> instance(ZooKeeper client, String node)
            throws KeeperException, InterruptedException {
        try {
            return InstanceJson.read(text(client, node));
        } catch (KeeperException.NoNodeException | KeeperException.NoAuthException goneOrNoServer) {
            return Optional.empty();
        }
    }

    @Override
    public Optional<String> read(Duration waitMax) throws IOException, InterruptedException {
        return watch(
                waitMax,
                client -> client.exists(path, true) == null ? Optional.empty() : Optional.of(text(client, path)));
    }

    private static String text(ZooKeeper client, String node) throws KeeperException, InterruptedException {
        byte[] data = client.getData(node, true, null);
        return data == null ? "" : new String(data, StandardCharsets.UTF_8);
    }

    /** Waits until a watch set by the previous read fires. Then runs {@code read}, which sets new watches. */
    private <T> T watch(Duration waitMax, Call<T> read) throws IOException, InterruptedException {
        if (isWatching) {
            var _ = events.tryAcquire(waitMax.toMillis(), TimeUnit.MILLISECONDS);
        }
        isWatching = false;
        T result = call(client -> {
            events.drainPermits();
            return read.on(client);
        });
        isWatching = true;
        return result;
    }

    private <T> T call(Call<T> call) throws IOException, InterruptedException {
        try {
            return call.on(connect());
        } catch (KeeperException e) {
            if (e.code() == Code.CONNECTIONLOSS || e.code() == Code.SESSIONEXPIRED) {
                throw new IOException(String.join(",", address.servers()) + " closed the connection", e);
            }
            throw new RegistryRejectedException(String.valueOf(e.getMessage()));
        }
    }

    private ZooKeeper connect() throws IOException, InterruptedException {
        ZooKeeperSession current = session;
        if (current == null || current.isOver()) {
            close();
            current = new ZooKeeperSession(address.servers(), access, sessionTimeout, this::onEvent);
            session = current;
        }
        ZooKeeper client = current.awaitConnection(RegistryHttp.TIMEOUT);
        if (client == null) {
            // Discard the session, because a ZooKeeper that has lost its data would never accept it again.
            close();
            throw new IOException(String.join(",", address.servers()) + " cannot be connected to"
                    + (access.tls() == null ? "" : ", or the TLS handshake failed"));
        }
        return client;
    }

    private void onEvent() {
        if (events.availablePermits() == 0) {
            events.release();
        }
    }

    @Override
    public void close() {
        ZooKeeperSession current = session;
        session = null;
        if (current != null) {
            current.close();
        }
    }
}
