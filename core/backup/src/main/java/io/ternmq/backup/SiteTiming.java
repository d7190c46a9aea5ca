package io.ternmq.backup;

/** The times that a site and its standbys agree on. */
public final class SiteTiming {
    /** The time between the rounds of a busy site. */
    public static final long ROUND_MS = 500;
    /** The time between the empty rounds of an idle site, which show that the site runs. */
    public static final long HEARTBEAT_MS = 3_000;
    /** A site that writes no round for this long counts as lost. It covers a heartbeat whose first request stalls. */
    public static final long SILENCE_MS = 2 * HEARTBEAT_MS;

    public static final long FENCE_POLL_MS = 1_000;

    private SiteTiming() {}
}
