package io.ternmq.embedded;

import io.ternmq.TernMQ;
import io.ternmq.UnavailableException;
import io.ternmq.broker.request.CommittedReplies;
import io.ternmq.embedded.EmbeddedSettings.Finalizing;
import io.ternmq.embedded.memory.MemoryDirectory;
import io.ternmq.log.DataFormat;
import io.ternmq.log.fault.LogOpenException;
import io.ternmq.log.storage.DirectoryLockedException;
import io.ternmq.log.storage.DiskDirectory;
import io.ternmq.log.storage.LogDirectory;
import io.ternmq.protocol.BufferAccess;
import io.ternmq.runtime.CallbackThread;
import io.ternmq.runtime.EngineMQ;
import io.ternmq.runtime.FileAddress;
import io.ternmq.shard.Shard;
import io.ternmq.shard.state.ConfiguredRetention;
import io.ternmq.spi.Address;
import io.ternmq.spi.EngineProvider;
import io.ternmq.spi.OpenOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens {@code file:DIRECTORY}, a queue on disk, and {@code mem:}, a queue in memory. The directory has the layout of
 * a server's data directory, so a server can take it over later.
 */
public final class EmbeddedProvider implements EngineProvider {

    private static final Logger LOG = LoggerFactory.getLogger(EmbeddedProvider.class);
    private static final String FILE = "file";
    private static final String MEMORY = "mem";

    /**
     * Memory for the index, in addition to the configured size. Even a small queue needs it, because index files have a
     * fixed size.
     */
    private static final long INDEX_BYTES = 32L << 20;

    /** The same name as in a server's data directory. */
    private static final String SHARD = "shard-0";

    @Override
    public Set<String> schemes() {
        return Set.of(FILE, MEMORY);
    }

    @Override
    public TernMQ open(Address address, OpenOptions options) {
        return open(
                address, options, options.resource().orElse(null) instanceof EmbeddedTime time ? time : new RealTime());
    }

    /**
     * Opens a queue with a caller-supplied clock.
     *
     * @param address {@code file:DIRECTORY} or {@code mem:}
     * @return the open queue, which closes the clock when it is closed
     */
    @SuppressWarnings("ReferenceEquality") // the same instance is meant
    public static TernMQ open(Address address, OpenOptions options, EmbeddedTime time) {
        BufferAccess.open();
        boolean inMemory = address.scheme().equals(MEMORY);
        EmbeddedSettings settings = EmbeddedSettings.of(options.settings(), inMemory);
        if (options.credentials().isPresent() || options.tls().isPresent()) {
            throw new IllegalArgumentException(
                    "credentials and TLS: with '" + address + "' (expected: none within a process)");
        }
        if (options.resource().isPresent() && options.resource().get() != time) {
            throw new IllegalArgumentException("using: a "
                    + options.resource().get().getClass().getName() + " with '" + address
                    + "' (expected: a clock, or nothing; a DataSource is for the address jdbc:)");
        }
        if (inMemory != address.rest().isEmpty()) {
            throw new IllegalArgumentException("address: '" + address + "' (expected: file:DIRECTORY, or mem: alone)");
        }
        CallbackThread callbacks = new CallbackThread("ternmq-callbacks");
        CommittedReplies replies = new CommittedReplies();
        try {
            Path directory = inMemory ? null : FileAddress.directory(address);
            EmbeddedEvents events = new EmbeddedEvents(address, directory, callbacks, replies);
            PendingUpgrade upgrade = directory != null && settings.finalizing() == Finalizing.AFTER_A_WEEK
                    ? new PendingUpgrade(directory, directory.resolve(SHARD), time)
                    : null;
            Shard shard = openShard(address, settings, time, events);
            handleCorruption(shard, address, settings);
            if (settings.isRetentionSet()) {
                shard.storeRetention(settings.retention().toMillis());
            } else {
                ConfiguredRetention.timeMs(shard.catalog().table())
                        .ifPresent(timeMs -> shard.setLimits(settings.shard(timeMs)));
            }
            EmbeddedShardAccess access = new EmbeddedShardAccess(shard, time, callbacks);
            if (upgrade != null) {
                upgrade.begin(access);
            } else if (settings.finalizing() == Finalizing.AT_ONCE) {
                shard.finalizeUpgrade();
            }
            var readers = new ReaderThreads();
            var node = new EmbeddedNode(access, replies, readers, time, options.instance(), directory, settings);
            return EngineMQ.of(new EmbeddedEngine(access, node, readers, settings, options, time), options);
        } catch (RuntimeException e) {
            callbacks.close();
            throw e;
        }
    }

    private static Shard openShard(
            Address address, EmbeddedSettings settings, EmbeddedTime time, EmbeddedEvents events) {
        try {
            return Shard.open(settings.shard(), directory(address, settings), time.clock(), time, events);
        } catch (DirectoryLockedException e) {
            throw new UnavailableException("the directory of '" + address + "' is in use: " + e.getMessage(), e);
        } catch (LogOpenException e) {
            throw new UnavailableException("'" + address + "' cannot be opened: " + e.getMessage(), e);
        } catch (IOException e) {
            throw new UnavailableException("'" + address + "' could not be opened: " + e, e);
        }
    }

    private static void handleCorruption(Shard shard, Address address, EmbeddedSettings settings) {
        String reason = shard.readOnlyReason();
        if (reason == null) {
            return;
        }
        if (settings.acceptCorruption()) {
            LOG.warn("Accepted the corruption in the log of '{}'; writes are enabled again: {}", address, reason);
            shard.acceptCorruption();
        } else {
            LOG.warn(
                    "The log of '{}' is read-only and sends are rejected: {}. Open it once with the setting "
                            + "accept-damage=true to allow writes again; state changes in the corrupt ranges may be "
                            + "lost",
                    address,
                    reason);
        }
    }

    private static LogDirectory directory(Address address, EmbeddedSettings settings) throws IOException {
        if (address.scheme().equals(MEMORY)) {
            return MemoryDirectory.of(settings.memoryBytes() + INDEX_BYTES);
        }
        Path data = FileAddress.directory(address);
        DataFormat.checkStandalone(data);
        return DiskDirectory.open(data.resolve(SHARD));
    }
}
