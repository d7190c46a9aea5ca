package io.ternmq.cluster;

import io.ternmq.broker.ShardLog;
import io.ternmq.log.CommitLog;
import io.ternmq.log.ForeignEntryException;
import io.ternmq.log.LogRefusedException;
import io.ternmq.log.storage.OwnerOnly;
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
 * Brings what this node's log lacks from another node, a MiB at a time: the entries behind its end or, where the other one's log begins
 * later, its newest checkpoint and all files. The other one works on meanwhile. Replica's thread, or before there is one.
 */
final class Filling {
    private static final Logger LOG = LoggerFactory.getLogger(Filling.class);
    private static final int ENTRY_BYTES_MAX = 25 * 1024 * 1024;
    private static final long PAUSE_MS = 300;
    /** Before each request: no more than 64 MiB are asked for in a second, so that the node that gives has time for its clients. */
    private static final long PACE_MS = 16;

    private final ShardHost host;
    private final Path folder;
    private final Marks marks;
    private final BooleanSupplier stopped;

    /** @param folder of the log */
    Filling(ShardHost host, Path folder, Marks marks, BooleanSupplier stopped) {
        this.host = host;
        this.folder = folder;
        this.marks = marks;
        this.stopped = stopped;
    }

    /**
     * Asks one node after the other until the log goes up to what one of them had on its disk.
     *
     * @return up to where
     * @throws IOException when it was told to stop, or the disk fails
     */
    Mark run(List<RaftPeer> nodes, Peers peers) throws IOException {
        String problem = "no other node is known";
        boolean told = false;
        while (!stopped.getAsBoolean()) {
            for (RaftPeer node : nodes) {
                try {
                    Mark mark = from(node, peers);
                    if (mark != null) {
                        return mark;
                    }
                    problem = node.getId() + " has no log yet";
                } catch (GoneException e) {
                    problem = node.getId() + ": " + e.getMessage();
                }
            }
            if (!told) {
                told = true;
                LOG.warn("What this node lacks cannot be had yet, tried again: {}", problem);
            }
            pause(PAUSE_MS);
        }
        throw new IOException("stopped while the log was filled from other nodes: " + problem);
    }

    private @Nullable Mark from(RaftPeer node, Peers peers) throws IOException {
        NodeStatus there;
        try {
            there = peers.status(node.getId());
        } catch (IOException e) {
            throw new GoneException(String.valueOf(e.getMessage()));
        }
        if (there.noted().index() < 0 || there.logId() == 0) { // 0 while it reopens its log
            return null;
        }
        boolean isCopy = !goesOn(there);
        boolean isWhole = false;
        try {
            if (isCopy) {
                copyFiles(node, there, peers);
            }
            fill(node, there, peers, isCopy);
            isWhole = true;
        } catch (ForeignEntryException e) {
            if (!isCopy) {
                LOG.error("This node's log is not the cluster's: {}", e.getMessage());
                setAside();
            }
            throw new GoneException("it has another log than this node had");
        } finally {
            if (isCopy && !isWhole) {
                clear(); // the other log has gone on meanwhile, and what is here does not fit to the rest of it
            }
        }
        if (isCopy || there.noted().index() > marks.noted().index()) {
            marks.note(there.noted());
        }
        LOG.info(
                "The log is filled from {} up to batch {}",
                node.getId(),
                there.noted().index());
        return there.noted();
    }

    private void fill(RaftPeer node, NodeStatus there, Peers peers, boolean isCopy) throws IOException {
        try (ShardLog own = host.open(there.logId())) {
            if (isCopy && own.log().startPosition() < there.startPosition()) {
                throw new GoneException("it was about to delete its oldest messages");
            }
            catchUp(own.log(), node, there, peers);
            own.log().force();
        }
    }

    /** @return whether this node's log lacks only entries at its end; else the folder is empty now */
    private boolean goesOn(NodeStatus there) throws IOException {
        if (!Files.exists(folder.resolve("log"))) {
            clear();
            return false;
        }
        boolean isEmpty;
        try (ShardLog own = host.open(there.logId())) {
            CommitLog log = own.log();
            boolean isSound = log.logId() == there.logId() && log.readOnlyReason() == null;
            if (isSound && log.end().position() >= there.startPosition()) {
                return true;
            }
            // all that it has, the cluster had, and has deleted by now
            isEmpty = log.end().position() == 0 || isSound;
        } catch (LogRefusedException e) {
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
        if (!Files.exists(folder)) {
            OwnerOnly.createDirectories(folder);
            return;
        }
        try (Stream<Path> all = Files.walk(folder)) {
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
                if (!path.equals(folder)) {
                    Files.delete(path);
                }
            }
        }
    }

    /** What cannot be continued is kept: somebody may want to look at it. */
    private void setAside() throws IOException {
        Path aside = folder.resolveSibling(folder.getFileName() + ".replaced");
        for (int i = 2; Files.exists(aside); i++) {
            aside = folder.resolveSibling(folder.getFileName() + ".replaced-" + i);
        }
        Files.move(folder, aside);
        OwnerOnly.createDirectories(folder);
        LOG.warn(
                "The log in this node's folder is damaged, or not the cluster's; it is in {} now, for you to delete",
                aside);
    }

    private void copyFiles(RaftPeer node, NodeStatus there, Peers peers) throws IOException {
        LOG.info(
                "Copying the log from {}: {} MiB",
                node.getId(),
                (there.end().position() - there.startPosition()) >> 20);
        copyCheckpoint(node, peers);
        OwnerOnly.createDirectories(folder.resolve("log"));
        long position = there.startPosition();
        while (position < there.end().position()) {
            ByteBuffer bytes = logBytes(node, position, peers);
            long begin = bytes.getLong();
            Path file = folder.resolve("log").resolve(fileName(begin));
            position += append(file, position - begin, bytes);
        }
    }

    private void copyCheckpoint(RaftPeer node, Peers peers) throws IOException {
        long offset = 0;
        long size;
        String name = null;
        do {
            ByteBuffer answer = ask(node, PeerRequest.CHECKPOINT, offset, peers);
            if (!answer.hasRemaining()) {
                return; // a young log: all of it is replayed
            }
            size = answer.getLong();
            byte[] nameBytes = new byte[answer.getInt()];
            answer.get(nameBytes);
            String thisName = new String(nameBytes, StandardCharsets.UTF_8);
            if (name != null && !name.equals(thisName)) {
                clear();
                throw new GoneException("a newer checkpoint took the place of " + name);
            }
            name = thisName;
            offset += append(folder.resolve(name), offset, answer);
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

    /** Follows entry by entry what came after this log's end. */
    private void catchUp(CommitLog log, RaftPeer node, NodeStatus there, Peers peers) throws IOException {
        ByteBuffer window = ByteBuffer.allocate(2 * PeerRequest.BYTES_MAX);
        long position = log.end().position();
        while (log.end().position() < there.noted().position()) {
            ByteBuffer bytes = logBytes(node, position, peers);
            int unused = (int) bytes.getLong();
            position += bytes.remaining();
            if (window.remaining() < bytes.remaining()) {
                window = larger(window);
            }
            window.put(bytes).flip();
            while (!log.follow(window)) {
                pause(PAUSE_MS); // no room on this node's disk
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
        ByteBuffer bytes = ask(node, PeerRequest.LOG, position, peers);
        if (bytes.remaining() <= Long.BYTES) {
            throw new GoneException("its log does not have position " + position + " any more");
        }
        return bytes;
    }

    private ByteBuffer ask(RaftPeer node, PeerRequest request, long position, Peers peers) throws IOException {
        if (stopped.getAsBoolean()) {
            throw new IOException("stopped while the log was filled from " + node.getId());
        }
        pause(PACE_MS);
        try {
            return peers.ask(node.getId(), request, position);
        } catch (IOException e) {
            throw new GoneException(String.valueOf(e.getMessage()));
        }
    }

    private static void pause(long ms) throws IOException {
        try {
            // Keeps to the rate limit between two reads; else waits for another node, or for room on this disk.
            Thread.sleep(ms);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    /** The other node cannot give it, now or any more: another one is asked. */
    private static final class GoneException extends IOException {
        private static final long serialVersionUID = 1L;

        GoneException(String message) {
            super(message);
        }
    }
}
