package io.ternmq.registry;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.jspecify.annotations.Nullable;

/** One session of ZooKeeper's client, which reconnects by itself until the session expires. Used by one thread. */
final class ZooKeeperSession implements AutoCloseable {

    private final Runnable onEvent;
    private final List<Path> files = new ArrayList<>();
    private final ZooKeeper client;
    /** This latch is open while the client is connected, and after the session has ended permanently. */
    private volatile CountDownLatch settled = new CountDownLatch(1);

    /** @param onEvent called on ZooKeeper's thread when a watch fires or the connection changes */
    ZooKeeperSession(List<String> servers, RegistryAccess access, Duration timeout, Runnable onEvent)
            throws IOException {
        this.onEvent = onEvent;
        try {
            this.client = new ZooKeeper(
                    String.join(",", servers), (int) timeout.toMillis(), this::process, config(access.tls()));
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

    private ZKClientConfig config(@Nullable RegistryTls tls) throws IOException {
        var config = new ZKClientConfig();
        if (tls != null) {
            config.setProperty(ZKClientConfig.SECURE_CLIENT, "true");
            config.setProperty(
                    ZKClientConfig.ZOOKEEPER_CLIENT_CNXN_SOCKET, "org.apache.zookeeper.ClientCnxnSocketNetty");
            config.setProperty("zookeeper.ssl.hostnameVerification", "true");
            addStore(config, "zookeeper.ssl.trustStore", tls.trusted(), tls.password());
            addStore(config, "zookeeper.ssl.keyStore", tls.own(), tls.password());
        }
        return config;
    }

    /**
     * Writes the key store to a temporary file, because ZooKeeper reads keys only from files. The file's password is
     * random and stays in memory.
     */
    private void addStore(ZKClientConfig config, String property, @Nullable KeyStore store, String password)
            throws IOException {
        if (store == null) {
            return;
        }
        Path file = Files.createTempFile("tern-zookeeper", ".p12");
        files.add(file);
        try (OutputStream out = Files.newOutputStream(file)) {
            store.store(out, password.toCharArray());
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot write " + file, e);
        }
        config.setProperty(property + ".location", file.toString());
        config.setProperty(property + ".type", "PKCS12");
        config.setProperty(property + ".password", password);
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

    private void deleteFiles() {
        for (Path file : files) {
            boolean unused = file.toFile().delete();
        }
    }
}
