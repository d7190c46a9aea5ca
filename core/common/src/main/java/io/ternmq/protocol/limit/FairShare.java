package io.ternmq.protocol.limit;

/**
 * Decides which owner of a nearly full limit is rejected. An owner may grow only while it has at most 16 times what is
 * still free, so the largest owner stops first, and leaves a seventeenth to the others. This is the dynamic threshold
 * by which network switches share their buffers. It needs no ranking of the owners.
 */
public final class FairShare {
    private static final int OWNED_PER_FREE_MAX = 16;

    private FairShare() {}

    /** Returns whether an owner of this much must not grow. Both amounts have the limit's unit. */
    public static boolean isExceeded(long owned, long free) {
        return owned > OWNED_PER_FREE_MAX * Math.max(0, free);
    }
}
