package io.ternmq.jdbc.read;

import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the heap used by the fetched messages of all groups. Only a server sets a limit, because it cannot control
 * what its clients consume. The limit is exceeded by at most one statement's result. Thread-safe.
 */
public final class ReadAheadLimit {
    static final ReadAheadLimit NONE = new ReadAheadLimit(Long.MAX_VALUE);

    /** The maximum rows per statement. With the largest inline properties and bodies, that is about 6 MiB of text. */
    static final int STATEMENT_ROWS_MAX = 128;

    /** The byte limit of one statement's result. The message that exceeds the limit is the last one returned. */
    static final long STATEMENT_BYTES_MAX = 2 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(ReadAheadLimit.class);

    /** For each topic, a group may use at most the total limit divided by this number. */
    private static final int SHARES = 4;

    private final long bytesMax;
    private volatile boolean isReached;
    private volatile boolean hasLogged;

    ReadAheadLimit(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    boolean isSet() {
        return bytesMax != Long.MAX_VALUE;
    }

    /** @param heldBytes the bytes that one group holds for one topic */
    public boolean allows(LongSupplier heldBytes) {
        return !isSet() || (!isReached && heldBytes.getAsLong() < bytesMax / SHARES);
    }

    /** @param heldBytes the bytes that all groups hold */
    void update(long heldBytes) {
        isReached = heldBytes >= bytesMax;
        if (isReached && !hasLogged) {
            hasLogged = true;
            LOG.warn(
                    "Prefetched and unacknowledged messages take {} bytes and have reached their limit; reading is paused. Raise TERN_HEAP if consumers wait",
                    heldBytes);
        }
    }
}
