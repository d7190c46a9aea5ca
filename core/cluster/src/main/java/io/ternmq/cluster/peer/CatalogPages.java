package io.ternmq.cluster.peer;

import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.peer.Observers.Observer;
import io.ternmq.shard.catalog.Catalog;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves a shard's catalog to nodes without a replica. A node receives the catalog only if it has changed since that
 * node last fetched it. Single-threaded.
 */
public final class CatalogPages {
    private final Supplier<Catalog> catalog;
    private final Observers observers;
    private @Nullable Catalog encodedCatalog;
    private long topicsVersion;
    private long settingsVersion;
    private byte[] image = new byte[0];
    private long version;

    /**
     * @param catalog supplies the current catalog; the instance may change
     * @param observers records the requesting nodes
     */
    public CatalogPages(Supplier<Catalog> catalog, Observers observers) {
        this.observers = observers;
        this.catalog = catalog;
    }

    /** @param serves whether this node is the leader and serves clients */
    ByteBuffer respond(ByteBuffer request, boolean serves) {
        int offset = (int) request.getLong();
        long knownVersion = request.getLong();
        long copiedBytes = request.getLong();
        observers.onHeartbeat(new Observer(
                NodeAddress.parse(StandardCharsets.UTF_8.decode(request).toString()), copiedBytes));
        long position = refresh();
        boolean isWanted = offset == 0 ? knownVersion != version : knownVersion == version;
        int end = isWanted ? Math.min(image.length, offset + PeerRequest.BYTES_MAX) : offset;
        byte[] bytes = isWanted && offset >= 0 && offset < end ? Arrays.copyOfRange(image, offset, end) : new byte[0];
        return new CatalogPage(serves, position, version, image.length, bytes).encode();
    }

    /** Returns the log position that the image reflects. */
    private long refresh() {
        Catalog current = catalog.get();
        Seen seen = current.read(() -> {
            long topicsNow = current.version();
            long settingsNow = current.settingsVersion();
            boolean isChanged =
                    current != encodedCatalog || topicsNow != topicsVersion || settingsNow != settingsVersion;
            encodedCatalog = current;
            topicsVersion = topicsNow;
            settingsVersion = settingsNow;
            return new Seen(current.position(), isChanged ? CatalogImage.of(current) : null);
        });
        CatalogImage changed = seen.changed();
        if (changed != null) {
            image = changed.encode(); // outside read(), which delays the shard's writer
            version = ThreadLocalRandom.current().nextLong(); // random, so it differs between nodes and across restarts
        }
        return seen.position();
    }

    private record Seen(long position, @Nullable CatalogImage changed) {}
}
