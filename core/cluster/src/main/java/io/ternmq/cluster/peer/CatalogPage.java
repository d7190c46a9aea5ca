package io.ternmq.cluster.peer;

import java.nio.ByteBuffer;

/**
 * A chunk of a {@link CatalogImage}, sent between nodes.
 *
 * @param serves whether the sender is the leader and serves clients
 * @param position the log position that the image reflects
 * @param version opaque version of the image
 * @param imageBytes total size of the image
 * @param bytes the data from the requested offset; empty if the requester is up to date or the version has changed
 */
@SuppressWarnings("ArrayRecordComponent") // read once; never compared
public record CatalogPage(boolean serves, long position, long version, int imageBytes, byte[] bytes) {
    ByteBuffer encode() {
        return ByteBuffer.allocate(1 + 2 * Long.BYTES + Integer.BYTES + bytes.length)
                .put((byte) (serves ? 1 : 0))
                .putLong(position)
                .putLong(version)
                .putInt(imageBytes)
                .put(bytes)
                .flip();
    }

    static CatalogPage decode(ByteBuffer response) {
        boolean serves = response.get() == 1;
        long position = response.getLong();
        long version = response.getLong();
        int imageBytes = response.getInt();
        byte[] bytes = new byte[response.remaining()];
        response.get(bytes);
        return new CatalogPage(serves, position, version, imageBytes, bytes);
    }
}
