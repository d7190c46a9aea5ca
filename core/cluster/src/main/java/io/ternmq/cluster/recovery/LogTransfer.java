package io.ternmq.cluster.recovery;

import io.ternmq.cluster.peer.NodeStatus;
import io.ternmq.cluster.peer.PeerRequest;
import io.ternmq.log.CommitLog;
import io.ternmq.log.checkpoint.CheckpointLayout;
import io.ternmq.log.recovery.LogAssembler;
import io.ternmq.log.storage.DiskDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads one source's log, one MiB at a time. The source keeps serving during the transfer. Single-threaded. */
final class LogTransfer {
    private static final Logger LOG = LoggerFactory.getLogger(LogTransfer.class);

    private static final int ENTRY_BYTES_MAX = 25 * 1024 * 1024;
    private static final long DISK_FULL_PAUSE_MS = 300;
    private static final int REQUESTS_PER_STATUS = 4;

    /** About 30 seconds, in which a leader counts its messages and frees the first segment. */
    private static final int POLLS_WITHOUT_SHRINKING_MAX = 100;
    /** An entry ends with the checksums of its records, so two histories differ this close to any entry's end. */
    private static final int COMPARED_BYTES = 4 * 1024;

    private static final String CHECKPOINT = "checkpoint-";

    private final LogSource source;
    private final BooleanSupplier stopped;
    private final Sleeper sleeper;
    private final TransferThrottle throttle = new TransferThrottle();
    private long requestCount;

    @FunctionalInterface
    interface Sleeper {
        void sleep(long ms) throws IOException;
    }

    LogTransfer(LogSource source, BooleanSupplier stopped, Sleeper sleeper) {
        this.sleeper = sleeper;
        this.source = source;
        this.stopped = stopped;
    }

    String name() {
        return source.name();
    }

    RaftConfigurationProto configuration(long index) throws UnusableSourceException {
        try {
            return source.configuration(index);
        } catch (IOException e) {
            throw new UnusableSourceException("it has not reported the members: " + e.getMessage());
        }
    }

    NodeStatus status() throws UnusableSourceException {
        NodeStatus status;
        try {
            status = source.status();
        } catch (IOException e) {
            throw new UnusableSourceException(String.valueOf(e.getMessage()));
        }
        if (status.flushed().index() < 0 || status.logId() == 0) { // the log id is 0 while the source reopens its log
            throw new UnusableSourceException("it has no log yet");
        }
        throttle.observeEnd(status.end().position());
        return status;
    }

    /**
     * If the source leads and its log is too large for this disk, asks it to free space, and waits while its log
     * shrinks. The copy is tried in any case, because the limit has a margin.
     *
     * @return the size of its log
     */
    long awaitLogWithin(long roomBytes, NodeStatus first) throws IOException {
        NodeStatus status = first;
        long leastBytes = first.logBytes();
        int pollCount = 0;
        while (roomBytes > 0
                && status.serves()
                && status.logBytes() > roomBytes
                && pollCount++ < POLLS_WITHOUT_SHRINKING_MAX) {
            if (pollCount == 1 && leastBytes == first.logBytes()) {
                LOG.warn(
                        "The log of {} has {} MiB, and this disk has room for {} MiB; waiting for it to free space",
                        name(),
                        leastBytes >> 20,
                        roomBytes >> 20);
            }
            var _ = request(PeerRequest.STATUS, roomBytes);
            pause(DISK_FULL_PAUSE_MS);
            status = status();
            if (status.logBytes() < leastBytes) {
                leastBytes = status.logBytes();
                pollCount = 0;
            }
        }
        return status.logBytes();
    }

    /**
     * Writes the source's latest checkpoint and all its entries into a directory, and returns after fsync. Keeps the
     * segments in that directory that the source has too.
     */
    void copyTo(Path directory) throws IOException {
        var earlier = new PartialCopy(directory);
        earlier.retain(this::hasSameEnd); // first, because the disk may be too small for both logs
        try (var files = new LogAssembler(DiskDirectory.open(directory), Long.MAX_VALUE)) {
            long replayPosition = copyCheckpoint(files);
            NodeStatus status = status(); // after the checkpoint, so that the copied entries reach the checkpoint
            long position = Math.min(status.startPosition(), replayPosition);

            while (position < status.end().position()) {
                long keptEnd = earlier.endOf(position);
                if (keptEnd > position) {
                    position = keptEnd;
                    continue;
                }
                ByteBuffer response = request(PeerRequest.LOG, position);
                if (response.remaining() == Long.BYTES) {
                    position = response.getLong();
                    if (position > replayPosition) {
                        throw new UnusableSourceException("it has deleted entries after the copied checkpoint");
                    }
                    status = status(); // the copy must reach the record that has deleted the skipped range
                } else {
                    long end = Math.min(status.end().position(), earlier.nextBegin(position));
                    position += append(files, status.logId(), position, end, require(response, position));
                }
            }
            files.finish(status.logId());
        }
    }

    /** Returns the number of bytes appended. */
    private static int append(LogAssembler files, long logId, long position, long end, ByteBuffer response)
            throws IOException {
        boolean beginsSegment = response.getLong() == position;
        byte[] bytes = new byte[(int) Math.min(response.remaining(), end - position)];
        response.get(bytes);
        var _ = files.appendEntries(logId, position, bytes, beginsSegment);
        return bytes.length;
    }

    private boolean hasSameEnd(PartialCopy.Tail tail) throws IOException {
        ByteBuffer ours = tail.read(COMPARED_BYTES);
        while (ours.hasRemaining()) {
            ByteBuffer theirs = request(PeerRequest.LOG, tail.end() - ours.remaining());
            if (theirs.remaining() <= Long.BYTES) {
                return false;
            }
            long unusedBegin = theirs.getLong();
            while (ours.hasRemaining() && theirs.hasRemaining()) {
                if (ours.get() != theirs.get()) {
                    return false;
                }
            }
        }
        return true;
    }

    /** Returns the position from which the checkpoint needs every entry; 0 if there is none. */
    private long copyCheckpoint(LogAssembler files) throws IOException {
        long replayPosition = 0;
        long offset = 0;
        long size;
        String name = null;
        do {
            ByteBuffer response = request(PeerRequest.CHECKPOINT, offset);
            if (!response.hasRemaining() && name == null) {
                return 0; // no checkpoint yet: the whole log is replayed
            }
            if (!response.hasRemaining()) {
                throw new UnusableSourceException("it no longer has " + name);
            }
            size = response.getLong();
            byte[] nameBytes = new byte[response.getInt()];
            response.get(nameBytes);
            String thisName = new String(nameBytes, StandardCharsets.UTF_8);
            if (!thisName.matches(CHECKPOINT + "0*\\d{1,18}")) {
                throw new UnusableSourceException("checkpoint: " + thisName + " (expected: checkpoint-POSITION)");
            }
            if (name == null) {
                name = thisName;
                files.beginCheckpoint(Long.parseLong(name.substring(CHECKPOINT.length())));
            } else if (!name.equals(thisName)) {
                throw new UnusableSourceException("a newer checkpoint replaced " + name);
            }
            byte[] bytes = new byte[response.remaining()];
            response.get(bytes);
            if (offset == 0 && bytes.length >= CheckpointLayout.HEADER_BYTES) {
                replayPosition = ByteBuffer.wrap(bytes).getLong(CheckpointLayout.REPLAY_POSITION);
            }
            files.appendCheckpoint(bytes);
            offset += bytes.length;
        } while (offset < size);
        return replayPosition;
    }

    /**
     * Appends the source's entries up to a status, and then its newer ones for as long as that halves the lag. Raft can
     * continue only from an index that the leader has not purged yet.
     *
     * @param endsWait whether to stop waiting for disk space, given the source's status
     * @return the newest status that the log has reached
     */
    NodeStatus follow(CommitLog log, NodeStatus first, Predicate<NodeStatus> endsWait) throws IOException {
        NodeStatus reached = first;
        for (long previousBytes = Long.MAX_VALUE; ; ) {
            long bytes = reached.end().position() - log.end().position();
            appendTo(log, reached.end().position(), endsWait);
            if (bytes <= 0 || bytes > previousBytes / 2) {
                return reached;
            }
            NodeStatus next = status();
            if (next.logId() != first.logId()
                    || next.flushed().index() <= reached.flushed().index()) {
                return reached;
            }
            reached = next;
            previousBytes = bytes;
        }
    }

    /** Appends the source's entries until the log reaches the position. */
    void appendTo(CommitLog log, long endPosition, Predicate<NodeStatus> endsWait) throws IOException {
        ByteBuffer window = ByteBuffer.allocate(2 * PeerRequest.BYTES_MAX);
        long position = log.end().position();
        while (log.end().position() < endPosition) {
            ByteBuffer bytes = logBytes(position);
            long unusedBegin = bytes.getLong();
            position += bytes.remaining();
            if (window.remaining() < bytes.remaining()) {
                window = larger(window);
            }
            window.put(bytes).flip();
            while (!log.appendReplicated(window)) {
                if (endsWait.test(status())) {
                    throw new UnusableSourceException("its new entries do not fit on the local disk");
                }
                pause(DISK_FULL_PAUSE_MS);
            }
            int unusedCount = log.workOnCheckpoint(log.lastTimeMs());
            window.compact();
        }
    }

    private static ByteBuffer larger(ByteBuffer window) throws IOException {
        if (window.capacity() > ENTRY_BYTES_MAX) {
            throw new UnusableSourceException("it sent an entry of more than " + ENTRY_BYTES_MAX + " bytes");
        }
        return ByteBuffer.allocate(window.capacity() * 2).put(window.flip());
    }

    /** Returns whether the log and the source's have the same bytes at the end of the shorter one. */
    boolean hasSameHistory(CommitLog log, NodeStatus status) throws IOException {
        long end = Math.min(log.end().position(), status.end().position());
        long deletedEnd = Math.max(
                Math.max(status.startPosition(), status.gaps().end()),
                log.deleted().end());
        long position = Math.max(end - COMPARED_BYTES, deletedEnd);
        while (position < end) {
            ByteBuffer theirs = logBytes(position);
            long unusedBegin = theirs.getLong();
            ByteBuffer ours = ByteBuffer.allocate((int) Math.min(theirs.remaining(), end - position));
            if (log.copyBytes(position, ours) < 0 || ours.position() == 0) {
                return false;
            }
            position += ours.position();
            if (!theirs.limit(theirs.position() + ours.position()).equals(ours.flip())) {
                return false;
            }
        }
        return true;
    }

    private ByteBuffer logBytes(long position) throws IOException {
        return require(request(PeerRequest.LOG, position), position);
    }

    private static ByteBuffer require(ByteBuffer bytes, long position) throws UnusableSourceException {
        if (bytes.remaining() <= Long.BYTES) {
            throw new UnusableSourceException("its log does not have position " + position);
        }
        return bytes;
    }

    private ByteBuffer request(PeerRequest request, long position) throws IOException {
        if (++requestCount % REQUESTS_PER_STATUS == 0) {
            observeGrowth();
        }
        pause(throttle.takeDelayMs());
        try {
            ByteBuffer response = source.request(request, position);
            throttle.charge(response.remaining());
            return response;
        } catch (IOException e) {
            throw new UnusableSourceException(String.valueOf(e.getMessage()));
        }
    }

    private void observeGrowth() {
        try {
            var _ = status();
        } catch (UnusableSourceException ignored) {
            // No reason to discard a long copy. If the source is gone, the next request fails.
        }
    }

    private void pause(long ms) throws IOException {
        if (stopped.getAsBoolean()) {
            throw new IOException("stopped while copying the log from " + source.name());
        }
        if (ms > 0) {
            sleeper.sleep(ms);
        }
    }

    static void sleep(long ms) throws IOException {
        try {
            // Throttles reads, or waits for another node or for free disk space.
            Thread.sleep(ms);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }
}
