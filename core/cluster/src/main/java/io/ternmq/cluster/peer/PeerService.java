package io.ternmq.cluster.peer;

import io.ternmq.cluster.replica.ShardReads;
import io.ternmq.log.CommitLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.jspecify.annotations.Nullable;

/** Serves peer requests for this node's status and log data, one at a time, on a thread that is never interrupted. */
public final class PeerService {
    private final Supplier<@Nullable CommitLog> log;
    private final Supplier<NodeStatus> status;
    private final Path directory;
    private final Predicate<String> startTransfer;
    private final CatalogPages catalog;
    private final ShardReads reads;
    /** Created on the first request for messages. */
    private @Nullable PeerMessagePages messages;

    private final Executor reader = PeerThreads.serial();

    /**
     * @param directory the shard directory, which holds the checkpoints
     * @param startTransfer starts a leadership transfer to the given node id; false if this node is not the leader
     */
    public PeerService(
            Supplier<@Nullable CommitLog> log,
            Supplier<NodeStatus> status,
            Path directory,
            Predicate<String> startTransfer,
            CatalogPages catalog,
            ShardReads reads) {
        this.log = log;
        this.status = status;
        this.directory = directory;
        this.startTransfer = startTransfer;
        this.catalog = catalog;
        this.reads = reads;
    }

    public CompletableFuture<Message> respond(Message request) {
        ByteBuffer bytes = request.getContent().asReadOnlyByteBuffer();
        return CompletableFuture.supplyAsync(
                () -> Message.valueOf(UnsafeByteOperations.unsafeWrap(respond(bytes))), reader);
    }

    private ByteBuffer respond(ByteBuffer request) {
        try {
            return switch (PeerRequest.of(request)) {
                case STATUS -> status(request.getLong());
                case LOG -> log(request.getLong());
                case CHECKPOINT -> checkpoint(request.getLong());
                case HAND_OVER -> transferLeadership(request);
                case CATALOG -> catalog.respond(request, status.get().serves());
                case MESSAGES -> messages().next(request);
                case MESSAGES_AT -> messages().at(request);
            };
        } catch (IOException e) {
            throw new CompletionException(e);
        }
    }

    private ByteBuffer status(long roomBytes) {
        CommitLog current = log.get();
        if (roomBytes > 0 && current != null) {
            current.replicaDisks().requestSmallerLog(roomBytes);
        }
        return ByteBuffer.wrap(status.get().encode());
    }

    private PeerMessagePages messages() {
        PeerMessagePages known = messages;
        if (known == null) {
            known = new PeerMessagePages(reads);
            messages = known;
        }
        return known;
    }

    private ByteBuffer transferLeadership(ByteBuffer request) {
        var _ = request.getLong();
        String to = StandardCharsets.UTF_8.decode(request).toString();
        return ByteBuffer.wrap(new byte[] {(byte) (startTransfer.test(to) ? 1 : 0)});
    }

    private ByteBuffer log(long position) throws IOException {
        return logBytes(openLog(), position);
    }

    /** Returns the response to {@link PeerRequest#LOG}. */
    public static ByteBuffer logBytes(CommitLog log, long position) throws IOException {
        ByteBuffer response =
                ByteBuffer.allocate(Long.BYTES + PeerRequest.BYTES_MAX).position(Long.BYTES);
        log.holdForCopy(position);
        long begin = log.copyBytes(position, response);
        if (begin >= 0) {
            return response.flip().putLong(0, begin);
        }
        long next = log.skipDeleted(position);
        return next > position ? ByteBuffer.allocate(Long.BYTES).putLong(0, next) : ByteBuffer.allocate(0);
    }

    private ByteBuffer checkpoint(long offset) throws IOException {
        openLog().holdForRebuild();
        String name = openLog().newestCheckpoint();
        if (name == null) {
            return ByteBuffer.allocate(0);
        }
        byte[] nameBytes = name.getBytes(StandardCharsets.UTF_8);
        int header = Long.BYTES + Integer.BYTES + nameBytes.length;
        ByteBuffer response = ByteBuffer.allocate(header + PeerRequest.BYTES_MAX);
        try (FileChannel file = FileChannel.open(directory.resolve(name), StandardOpenOption.READ)) {
            response.putLong(file.size()).putInt(nameBytes.length).put(nameBytes);
            var _ = file.read(response, offset);
        }
        return response.flip();
    }

    private CommitLog openLog() throws IOException {
        CommitLog current = log.get();
        if (current == null) {
            throw new IOException("the log is being opened");
        }
        return current;
    }
}
