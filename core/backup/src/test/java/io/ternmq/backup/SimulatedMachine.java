package io.ternmq.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.BackupAdmin;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.backup.standby.Feed;
import io.ternmq.backup.standby.Promotion;
import io.ternmq.backup.standby.Standby;
import io.ternmq.log.LogSettings;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.shard.ShardSettings;
import io.ternmq.shard.catalog.Catalog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * A data directory, and the server or standby that runs in it. It is the real code, with its threads' steps as events.
 * A send is a key in the metadata.
 */
public final class SimulatedMachine implements AutoCloseable {
    private static final ShardSettings SHARDS = ShardSettings.of(
            LogSettings.defaults().withSizes(8 * 1024, 0, 4_096).withScrub(0), ShardSettings.Flush.ASYNC);

    final Path data;
    final SimulatedStore store;
    /** As a site does whose disk is full. */
    boolean rejectsFence;

    private final SimulatedTime time;

    private BackedUpNode node;
    private ContinuousBackup backup;
    private long nextBackupMs;
    private Standby standby;

    public SimulatedMachine(Path data, SimulatedStore store, SimulatedTime time) {
        this.data = data;
        this.store = store;
        this.time = time;
    }

    BackedUpNode node() {
        return node;
    }

    public BackupAdmin backups() {
        return node.admin.backups();
    }

    ContinuousBackup backup() {
        return backup;
    }

    public Standby standby() {
        return standby;
    }

    public void serve(boolean hasStore) throws IOException {
        var started = new BackedUpNode(data, time.clock, Long.MAX_VALUE);
        node = started;
        nextBackupMs = 0;
        if (hasStore) {
            ServerAdmin owner = started.observed(call -> {
                if (rejectsFence && call.operation().name().equals("backups.fence")) {
                    throw new RejectedException(ErrorCode.DISK_FULL, "the disk is full").toAdminException();
                }
            });
            backup = new ContinuousBackup(
                    new SiteState(node.local()), () -> store, () -> owner, this::requestBackup, Long.MAX_VALUE);
            backup.duties().values().forEach(duty -> time.repeat(() -> node == started, duty));
        }
    }

    /** Does what the server's backup thread does. */
    void requestBackup() {
        if (time.nowMs() < nextBackupMs) {
            return;
        }
        nextBackupMs = Long.MAX_VALUE;
        BackedUpNode started = node;
        time.after(300, () -> {
            try {
                if (node == started && backup.mayBackUp()) {
                    long startMs = time.nowMs();
                    var _ = node.backUp(store, 3);
                    new SiteState(node.local()).onOwnBackup(startMs);
                }
            } catch (IOException failed) {
                // The continuous backup asks again.
            }
            nextBackupMs = node == started ? time.nowMs() + 5_000 : nextBackupMs;
        });
    }

    /** Returns whether the send is acknowledged. */
    public boolean send(String key) {
        try {
            if (node != null) {
                node.admin.keyValues().put(BackedUpNode.NAMESPACE, key, "x");
            }
            return node != null;
        } catch (AdminException rejection) {
            assertThat(rejection).hasMessageContaining("fenced");
            return false;
        }
    }

    public Feed storeFeed() {
        return Feed.ofStore(() -> store, "", time::nowMs);
    }

    /** Returns the feed of a standby that reads from this machine. */
    Feed directFeed() {
        var address = new Feed.SiteAddress() {
            @Override
            public Feed.Connection open() {
                BackedUpNode connected = node;
                Runnable check = () -> {
                    if (node == null || node != connected) {
                        throw new UncheckedIOException(new ConnectException("the site is down"));
                    }
                };
                check.run();
                return new Feed.Connection(connected.observed(call -> check.run()), () -> {});
            }

            @Override
            public boolean isUnreachable(Throwable failure) {
                return failure instanceof UncheckedIOException;
            }
        };
        return Feed.ofSite("site", address, 0, time::nowMs);
    }

    /** Leaves {@link #standby} null if the directory holds a promoted site. */
    public void follow(Feed feed) throws IOException {
        var started = new AtomicReference<Standby>();
        BooleanSupplier isAlive = () -> standby != null && standby == started.get();
        Executor workers = work -> time.after(1, () -> {
            if (isAlive.getAsBoolean()) {
                work.run();
                var _ = step();
            }
        });
        standby = Standby.open(
                data,
                feed,
                new Standby.Surroundings(
                        SHARDS, offered -> offered, (logs, catalog) -> {}, workers, time::nowMs, time::nowNs));
        started.set(standby);
        time.repeat(isAlive, () -> Math.min(step(), 200));
    }

    /** Returns once the promotion is done or rejected. */
    CompletableFuture<Promotion.Result> promote(Promotion.Mode mode) {
        CompletableFuture<Promotion.Result> result = standby.promote(mode);
        assertThat(time.passUntil(60_000, result::isDone))
                .as("the end of a promotion")
                .isTrue();
        return result;
    }

    private long step() {
        try {
            return standby.step();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns what the server or the standby's copy has. */
    public Set<String> keys() {
        Set<String> keys = new HashSet<>();
        Optional<Catalog> catalog = node != null ? Optional.of(node.shard.catalog()) : standby.catalog();
        catalog.ifPresent(found -> found.settings().forEach((key, value) -> keys.add(key.key())));
        return keys;
    }

    /** Copies the directory, as a snapshot of a disk does. */
    void copyTo(Path target) throws IOException {
        node.awaitCheckpoint();
        try (Stream<Path> files = Files.walk(data)) {
            for (Path file : files.toList()) {
                Files.copy(file, target.resolve(data.relativize(file)));
            }
        } catch (NoSuchFileException | UncheckedIOException changed) {
            Restore.deleteTree(target);
            copyTo(target);
        }
    }

    /** Ends the process without a last round. */
    @Override
    public void close() throws IOException {
        if (node != null) {
            node.close();
        }
        if (standby != null) {
            standby.close();
        }
        node = null;
        backup = null;
        standby = null;
    }
}
