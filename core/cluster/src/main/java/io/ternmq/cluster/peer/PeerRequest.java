package io.ternmq.cluster.peer;

import io.ternmq.cluster.peer.Observers.Observer;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** Inter-node requests other than Raft replication. Each starts with a type byte and a start position. */
public enum PeerRequest {
    /**
     * Returns the {@link NodeStatus}. A position above 0 is the size of the largest log that the requester has room for,
     * and asks for freeing space.
     */
    STATUS(1),
    /**
     * Reads log bytes from a position. Response: the segment's base position (8), then the bytes. For a deleted
     * position, only the next one that the log has (8). Empty if the log lacks the position for another reason.
     */
    LOG(2),
    /**
     * Reads the latest checkpoint from an offset. Response: its size (8), name length (4) and name, then the bytes.
     */
    CHECKPOINT(3),
    /**
     * Requests a leadership transfer. The target's node id follows the position field of the request. The response is
     * immediate and says whether the transfer has started.
     */
    HAND_OVER(4),
    /** Reads the shard's catalog for a node without a replica: {@link CatalogPage}. */
    CATALOG(5),
    /** Reads messages of the given topics from a position: {@link PeerMessagePages}. */
    MESSAGES(6),
    /** Reads messages by log position: {@link PeerMessagePages}. */
    MESSAGES_AT(7);

    public static final int BYTES_MAX = 1024 * 1024;

    private static final int BYTES = 1 + Long.BYTES;

    private final byte code;

    PeerRequest(int code) {
        this.code = (byte) code;
    }

    byte[] from(long position) {
        return ByteBuffer.allocate(BYTES).put(code).putLong(position).array();
    }

    /**
     * @param version the catalog version that the position refers to
     * @param requester the requesting node
     */
    byte[] from(long position, long version, Observer requester) {
        byte[] address = requester.node().toString().getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(BYTES + 2 * Long.BYTES + address.length)
                .put(code)
                .putLong(position)
                .putLong(version)
                .putLong(requester.copiedBytes())
                .put(address)
                .array();
    }

    /** @param rest the request after its type byte */
    byte[] with(ByteBuffer rest) {
        return ByteBuffer.allocate(1 + rest.capacity())
                .put(code)
                .put(rest.rewind())
                .array();
    }

    public byte[] of(String id) {
        byte[] text = id.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(BYTES + text.length)
                .put(code)
                .putLong(0)
                .put(text)
                .array();
    }

    /** @throws IllegalArgumentException if the request type is unknown */
    public static PeerRequest of(ByteBuffer request) {
        byte code = request.remaining() >= BYTES ? request.get() : 0;
        for (PeerRequest known : values()) {
            if (known.code == code) {
                return known;
            }
        }
        throw new IllegalArgumentException(
                "request of another node: " + code + " (expected: one that this version knows)");
    }
}
