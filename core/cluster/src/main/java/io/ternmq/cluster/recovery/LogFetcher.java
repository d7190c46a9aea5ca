package io.ternmq.cluster.recovery;

import io.ternmq.cluster.peer.NodeStatus;
import io.ternmq.cluster.peer.PeerRequest;
import io.ternmq.cluster.peer.Peers;
import io.ternmq.cluster.replica.ShardHost;
import io.ternmq.cluster.storage.AppliedIndex;
import io.ternmq.cluster.storage.AppliedIndexTracker;
import io.ternmq.log.CommitLog;
import io.ternmq.log.DivergentEntryException;
import io.ternmq.log.LogOpenException;
import io.ternmq.log.storage.OwnerOnly;
import io.ternmq.shard.ShardLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftPeer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches missing log data from another node, one MiB at a time. Normally it fetches the entries after the end of the
 * local log. If the source's log starts after that point, it fetches the source's latest checkpoint and all its
 * segments instead (a snapshot install). The source keeps serving during the transfer. Runs on the replica thread, or
 * before that thread starts.
 */
public final class LogFetcher {
    private static final Logger LOG = LoggerFactory.getLogger(LogFetcher.class);
    private static final int ENTRY_BYTES_MAX = 25 * 1024 * 1024;
    private static final long PAUSE_MS = 300;
    /** Delay before each request. Limits the transfer to 64 MiB/s, so that the source can still serve its clients. */
    private static final long THROTTLE_MS = 16;

    private final ShardHost host;
    private final Path directory;
    private final AppliedIndexTracker appliedIndexTracker;
    private final BooleanSupplier stopped;

    /** @param directory the shard's log directory */
    public LogFetcher(
            ShardHost host, Path directory, AppliedIndexTracker appliedIndexTracker, BooleanSupplier stopped) {
        this.host = host;
        this.directory = directory;
        this.appliedIndexTracker = appliedIndexTracker;
        this.stopped = stopped;
    }

    /**
     * Tries each node in turn until the local log reaches one node's flushed position.
     *
     * @return the applied index reached
     * @throws IOException if this node is stopped or the disk fails
     */
    public AppliedIndex run(List<RaftPeer> nodes, Peers peers) throws IOException {
        String problem = "no other node is known";
        boolean logged = false;
        while (!stopped.getAsBoolean()) {
            for (RaftPeer node : nodes) {
                try {
                    AppliedIndex appliedIndex = fetchFrom(node, peers);
                    if (appliedIndex != null) {
                        return appliedIndex;
                    }
                    problem = node.getId() + " has no log yet";
                } catch (SourceUnavailableException e) {
                    problem = node.getId() + ": " + e.getMessage();
                }
            }
            if (!logged) {
                logged = true;
                LOG.warn("Log catch-up failed, retrying: {}", problem);
            }
            pause(PAUSE_MS);
        }
        throw new IOException("stopped during log catch-up: " + problem);
    }

    private @Nullable AppliedIndex fetchFrom(RaftPeer node, Peers peers) throws IOException {
        NodeStatus source;
        try {
            source = peers.status(node.getId());
        } catch (IOException e) {
            throw new SourceUnavailableException(String.valueOf(e.getMessage()));
        }
        if (source.flushed().index() < 0 || source.logId() == 0) { // the log id is 0 while the source reopens its log
            return null;
        }
        boolean isCopy = !canAppend(source);
        boolean isComplete = false;
        try {
            if (isCopy) {
                copyFiles(node, source, peers);
            }
            appendMissing(node, source, peers, isCopy);
            isComplete = true;
        } catch (DivergentEntryException e) {
            if (!isCopy) {
                LOG.error("The local log diverges from the cluster's log: {}", e.getMessage());
                setAside();
            }
            throw new SourceUnavailableException("its log diverges from the local log");
        } finally {
            if (isCopy && !isComplete) {
                clear(); // the source's log has advanced, so the partial copy cannot be resumed
            }
        }
        if (isCopy || source.flushed().index() > appliedIndexTracker.flushed().index()) {
            appliedIndexTracker.persist(source.flushed());
        }
        LOG.info(
                "Log catch-up from {} completed up to Raft index {}",
                node.getId(),
                source.flushed().index());
        return source.flushed();
    }

    private void appendMissing(RaftPeer node, NodeStatus source, Peers peers, boolean isCopy) throws IOException {
        try (ShardLog own = host.open(source.logId())) {
            if (isCopy && own.log().startPosition() < source.startPosition()) {
                throw new SourceUnavailableException("its oldest segments were being deleted");
            }
            catchUp(own.log(), node, source, peers);
            own.log().fsync();
        }
    }

    /** Returns whether the local log only lacks entries at its end. If not, the directory is emptied. */
    private boolean canAppend(NodeStatus source) throws IOException {
        if (!Files.exists(directory.resolve("log"))) {
            clear();
            return false;
        }
        boolean isEmpty;
        try (ShardLog own = host.open(source.logId())) {
            CommitLog log = own.log();
            boolean isIntact = log.logId() == source.logId() && log.readOnlyReason() == null;
            if (isIntact && log.end().position() >= source.startPosition()) {
                return true;
            }
            // If the local log is intact at this point, it is obsolete: the cluster has already deleted all of its
            // entries.
            isEmpty = log.end().position() == 0 || isIntact;
        } catch (LogOpenException e) {
            LOG.error("This node's log cannot be opened: {}", e.getMessage());
            isEmpty = false;
        }
        if (isEmpty) {
            clear();
        } else {
            setAside();
        }
        return false;
    }

    private void clear() throws IOException {
        if (!Files.exists(directory)) {
            OwnerOnly.createDirectories(directory);
            return;
        }
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
                if (!path.equals(directory)) {
                    Files.delete(path);
                }
            }
        }
    }

    /** Moves an unusable log aside for inspection instead of deleting it. */
    private void setAside() throws IOException {
        Path aside = directory.resolveSibling(directory.getFileName() + ".replaced");
        for (int i = 2; Files.exists(aside); i++) {
            aside = directory.resolveSibling(directory.getFileName() + ".replaced-" + i);
        }
        Files.move(directory, aside);
        OwnerOnly.createDirectories(directory);
        LOG.warn("The local log is corrupt or belongs to another cluster; moved it to {}, which can be deleted", aside);
    }

    private void copyFiles(RaftPeer node, NodeStatus source, Peers peers) throws IOException {
        LOG.info(
                "Copying the log from {}: {} MiB",
                node.getId(),
                (source.end().position() - source.startPosition()) >> 20);
        copyCheckpoint(node, peers);
        OwnerOnly.createDirectories(directory.resolve("log"));
        long position = source.startPosition();
        while (position < source.end().position()) {
            ByteBuffer bytes = logBytes(node, position, peers);
            long begin = bytes.getLong();
            Path file = directory.resolve("log").resolve(fileName(begin));
            position += append(file, position - begin, bytes);
        }
    }

    private void copyCheckpoint(RaftPeer node, Peers peers) throws IOException {
        long offset = 0;
        long size;
        String name = null;
        do {
            ByteBuffer response = request(node, PeerRequest.CHECKPOINT, offset, peers);
            if (!response.hasRemaining()) {
                return; // no checkpoint yet: the whole log is replayed
            }
            size = response.getLong();
            byte[] nameBytes = new byte[response.getInt()];
            response.get(nameBytes);
            String thisName = new String(nameBytes, StandardCharsets.UTF_8);
            if (!thisName.matches("checkpoint-\\d+")) {
                throw new SourceUnavailableException("checkpoint: " + thisName + " (expected: checkpoint-POSITION)");
            }
            if (name != null && !name.equals(thisName)) {
                clear();
                throw new SourceUnavailableException("a newer checkpoint replaced " + name);
            }
            name = thisName;
            offset += append(directory.resolve(name), offset, response);
        } while (offset < size);
    }

    private static String fileName(long begin) {
        return String.format(Locale.ROOT, "%020d.log", begin);
    }

    private static int append(Path file, long offset, ByteBuffer bytes) throws IOException {
        int count = bytes.remaining();
        try (FileChannel channel = OwnerOnly.open(file, Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE))) {
            long at = offset;
            while (bytes.hasRemaining()) {
                at += channel.write(bytes, at);
            }
        }
        return count;
    }

    /** Appends the source's entries after the local log end. */
    private void catchUp(CommitLog log, RaftPeer node, NodeStatus source, Peers peers) throws IOException {
        ByteBuffer window = ByteBuffer.allocate(2 * PeerRequest.BYTES_MAX);
        long position = log.end().position();
        while (log.end().position() < source.flushed().position()) {
            ByteBuffer bytes = logBytes(node, position, peers);
            int unused = (int) bytes.getLong();
            position += bytes.remaining();
            if (window.remaining() < bytes.remaining()) {
                window = larger(window);
            }
            window.put(bytes).flip();
            while (!log.appendReplicated(window)) {
                pause(PAUSE_MS); // the local disk is full
            }
            int unusedCount = log.workOnCheckpoint(log.lastTimeMs());
            window.compact();
        }
    }

    private static ByteBuffer larger(ByteBuffer window) throws IOException {
        if (window.capacity() > ENTRY_BYTES_MAX) {
            throw new IOException("an entry of more than " + ENTRY_BYTES_MAX + " bytes came from another node");
        }
        return ByteBuffer.allocate(window.capacity() * 2).put(window.flip());
    }

    private ByteBuffer logBytes(RaftPeer node, long position, Peers peers) throws IOException {
        ByteBuffer bytes = request(node, PeerRequest.LOG, position, peers);
        if (bytes.remaining() <= Long.BYTES) {
            throw new SourceUnavailableException("its log does not have position " + position + " any more");
        }
        return bytes;
    }

    private ByteBuffer request(RaftPeer node, PeerRequest request, long position, Peers peers) throws IOException {
        if (stopped.getAsBoolean()) {
            throw new IOException("stopped while copying the log from " + node.getId());
        }
        pause(THROTTLE_MS);
        try {
            return peers.request(node.getId(), request, position);
        } catch (IOException e) {
            throw new SourceUnavailableException(String.valueOf(e.getMessage()));
        }
    }

    private static void pause(long ms) throws IOException {
        try {
            // Throttles reads, or waits for another node or for free disk space.
            Thread.sleep(ms);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    /** The source node cannot provide the data, so the next node is tried. */
    private static final class SourceUnavailableException extends IOException {
        private static final long serialVersionUID = 1L;

        SourceUnavailableException(String message) {
            super(message);
        }
    }
}
