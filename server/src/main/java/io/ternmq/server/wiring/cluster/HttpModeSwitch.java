package io.ternmq.server.wiring.cluster;

import java.util.concurrent.TimeUnit;

/** Decides where a cluster node's HTTP requests are served; see {@link NodeHttp}. Only {@link #mode} is thread-safe. */
final class HttpModeSwitch {
    /** Longer than an election takes. */
    private static final long LEADERLESS_NS_MAX = TimeUnit.SECONDS.toNanos(3);

    private static final long LAGGING_NS_MAX = TimeUnit.SECONDS.toNanos(3);

    enum Mode {
        UNAVAILABLE,
        SERVED_HERE,
        RELAYED
    }

    /** The metadata shard, as this node sees it. */
    enum Metadata {
        CURRENT,
        LAGGING,
        /** It has no leader, but another shard has one. */
        LEADERLESS,
        /** No shard has a leader. */
        CUT_OFF
    }

    private final Runnable disconnectClients;
    private volatile Mode mode = Mode.UNAVAILABLE;
    private long notLaggingNs;
    private long metadataLedNs;
    private long anyLedNs;

    /** @param disconnectClients runs when relaying begins, because only a new connection can be relayed */
    HttpModeSwitch(Runnable disconnectClients) {
        this.disconnectClients = disconnectClients;
    }

    /** Starts the timeouts. Call before the first update. */
    void start(long nowNs) {
        notLaggingNs = metadataLedNs = anyLedNs = nowNs;
    }

    Mode mode() {
        return mode;
    }

    /** @param isCaughtUp see {@link CatchUpLatch} */
    Mode update(Metadata metadata, boolean isCaughtUp, long nowNs) {
        if (metadata != Metadata.LAGGING) {
            notLaggingNs = nowNs;
        }
        if (metadata != Metadata.CUT_OFF) {
            anyLedNs = nowNs;
            metadataLedNs = metadata == Metadata.LEADERLESS ? metadataLedNs : nowNs;
        }
        Mode before = mode;
        Mode next = switch (metadata) {
            case CURRENT -> Mode.SERVED_HERE;
            case LAGGING ->
                nowNs - notLaggingNs < LAGGING_NS_MAX ? before : isCaughtUp ? Mode.RELAYED : Mode.UNAVAILABLE;
            case LEADERLESS -> nowNs - metadataLedNs < LEADERLESS_NS_MAX ? before : Mode.SERVED_HERE;
            case CUT_OFF -> nowNs - anyLedNs < LEADERLESS_NS_MAX ? before : Mode.UNAVAILABLE;
        };
        mode = next;
        if (next == Mode.RELAYED && before != next) {
            disconnectClients.run();
        }
        return next;
    }
}
