package io.ternmq.registry;

import io.ternmq.pem.ClientFiles;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One session of ZooKeeper's client, which reconnects by itself until the session expires. Used by one thread. */
final class ZooKeeperSession implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ZooKeeperSession.class);
    private static final String TRUST_STORE = "zookeeper.ssl.trustStore";
    private static final String KEY_STORE = "zookeeper.ssl.keyStore";

    private final Runnable onEvent;
    private final @Nullable ClientFiles<RegistryTls> tls;

    /** The temporary files by their properties. Guarded by this, like {@link #written}. */
    private final Map<String, Path> files = new HashMap<>();

    private @Nullable RegistryTls written;
    private final ZooKeeper client;
    /** This latch is open while the client is connected, and after the session has ended permanently. */
    private volatile CountDownLatch settled = new CountDownLatch(1);

    /** @param onEvent called on ZooKeeper's thread when a watch fires or the connection changes */
    ZooKeeperSession(List<String> servers, RegistryAccess access, Duration timeout, Runnable onEvent)
            throws IOException {
        this.onEvent = onEvent;
        this.tls = access.tls();
        try {
            this.client = new ZooKeeper(String.join(",", servers), (int) timeout.toMillis(), this::process, config());
        } catch (IOException | RuntimeException failure) {
            deleteFiles();
            throw failure;
        } catch (NoClassDefFoundError missing) {
            deleteFiles();
            throw new IOException("ZooKeeper's client lacks one of its dependencies: " + missing.getMessage(), missing);
        }
        if (!access.credentials().isEmpty()) {
            client.addAuthInfo("digest", access.credentials().getBytes(StandardCharsets.UTF_8));
        }
    }

    private synchronized ZKClientConfig config() throws IOException {
        var config = new ZKClientConfig();
        if (tls != null) {
            config.setProperty(ZKClientConfig.SECURE_CLIENT, "true");
            config.setProperty(
                    ZKClientConfig.ZOOKEEPER_CLIENT_CNXN_SOCKET, "org.apache.zookeeper.ClientCnxnSocketNetty");
            config.setProperty("zookeeper.ssl.hostnameVerification", "true");
            RegistryTls stores = tls.context();
            addStore(config, TRUST_STORE, stores.trusted());
            addStore(config, KEY_STORE, stores.own());
            written = stores;
        }
        return config;
    }

    /** Writes the key store to a temporary file, because ZooKeeper reads keys only from files. */
    private void addStore(ZKClientConfig config, String property, @Nullable KeyStore store) throws IOException {
        if (store == null) {
            return;
        }
        Path file = Files.createTempFile("tern-zookeeper", ".p12");
        files.put(property, file);
        write(property, store);
        config.setProperty(property + ".location", file.toString());
        config.setProperty(property + ".type", "PKCS12");
        config.setProperty(property + ".password", RegistryTls.PASSWORD);
    }

    private void write(String property, @Nullable KeyStore store) throws IOException {
        Path file = files.get(property);
        if (file == null || store == null) {
            return;
        }
        try (OutputStream out = Files.newOutputStream(file)) {
            store.store(out, RegistryTls.PASSWORD.toCharArray());
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot write " + file, e);
        }
    }

    /** ZooKeeper's client reads the files for each connection, and repeats an attempt that meets a half-written one. */
    private synchronized void renewStores() {
        RegistryTls stores = tls == null ? null : tls.context();
        if (stores != null && !stores.equals(written)) {
            try {
                write(TRUST_STORE, stores.trusted());
                write(KEY_STORE, stores.own());
                written = stores;
            } catch (IOException failed) {
                LOG.warn("Failed to pass the renewed certificates to ZooKeeper's client: {}", failed.toString());
            }
        }
    }

    private void process(WatchedEvent event) {
        if (event.getState() != KeeperState.Disconnected) {
            settled.countDown();
        } else if (settled.getCount() == 0) {
            settled = new CountDownLatch(1);
        }
        onEvent.run();
    }

    boolean isOver() {
        return !client.getState().isAlive();
    }

    /** Returns the client once it is connected, or null if the session is over or the time has passed. */
    @Nullable
    ZooKeeper awaitConnection(Duration timeout) throws InterruptedException {
        renewStores();
        return settled.await(timeout.toMillis(), TimeUnit.MILLISECONDS) && !isOver() ? client : null;
    }

    /** Ends the session, which deletes its ephemeral nodes. May clear the thread's interrupt flag. */
    @Override
    public void close() {
        try {
            client.close();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        } finally {
            deleteFiles();
        }
    }

    private synchronized void deleteFiles() {
        for (Path file : files.values()) {
            var _ = file.toFile().delete();
        }
        files.clear();
    }
}
