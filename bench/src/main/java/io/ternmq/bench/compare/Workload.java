package io.ternmq.bench.compare;

import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** A workload that is run against each server. Results are labelled with its name in lower case, with dashes. */
enum Workload {
    SYNC_64(Flush.ASYNC, Kind.LOAD, "--mode sync --threads 64 --size 1024"),
    SYNC_1(Flush.ASYNC, Kind.LOAD, "--mode sync --threads 1 --size 1024"),
    ASYNC_1000(Flush.ASYNC, Kind.LOAD, "--mode async --inflight 1000 --size 1024"),
    BATCH_32(Flush.ASYNC, Kind.LOAD, "--mode batch-async --batch 32 --inflight 1000 --size 100"),
    END_TO_END(Flush.ASYNC, Kind.LOAD, "--mode async --rate 1000 --warmup-rate 4000 --size 1024 --consume true"),
    END_TO_END_EARLY(Flush.ASYNC, Kind.EARLY, "--mode async --rate 1000 --size 1024 --consume true"),
    BACKLOG(Flush.ASYNC, Kind.BACKLOG, "--mode async --inflight 1000 --size 1024 --backlog 300000"),
    ORDERLY(
            Flush.ASYNC,
            Kind.BACKLOG,
            "--mode async --inflight 1000 --size 1024 --backlog 300000 --consume-mode orderly"),
    POP(Flush.ASYNC, Kind.BACKLOG, "--mode async --inflight 1000 --size 1024 --backlog 300000 --consume-mode pop"),
    TRANSACTIONS(Flush.ASYNC, Kind.LOAD, "--mode transaction --threads 64 --size 1024"),
    TIMERS(Flush.ASYNC, Kind.LOAD, "--mode async --inflight 1000 --size 1024 --delay-ms 3600000"),
    SYNC_64_FORCED(Flush.SYNC, Kind.LOAD, "--mode sync --threads 64 --size 1024"),
    SYNC_1_FORCED(Flush.SYNC, Kind.LOAD, "--mode sync --threads 1 --size 1024"),
    BATCH_32_FORCED(Flush.SYNC, Kind.LOAD, BATCH_32.arguments),
    END_TO_END_FORCED(Flush.SYNC, Kind.LOAD, END_TO_END.arguments),
    GRPC_SYNC_64(Flush.ASYNC, Kind.LOAD, "--client grpc --mode sync --threads 64 --size 1024"),
    GRPC_END_TO_END(Flush.ASYNC, Kind.LOAD, "--client grpc --mode async --rate 1000 --size 1024 --consume true"),
    START(Flush.ASYNC, Kind.START, ""),
    TOPICS(Flush.ASYNC, Kind.TOPICS, "--topics 10000"),
    SIZE(Flush.ASYNC, Kind.SIZE, "");

    /** How a workload is run. */
    enum Kind {
        /** Runs for a fixed time against a warmed-up server. */
        LOAD,
        /**
         * Runs for a fixed time during the first minutes after the server and the client have started. The warm-up
         * only sends and does not consume.
         */
        EARLY,
        /** Runs until a fixed number of messages has been read. */
        BACKLOG,
        /** A fresh server: time to the first acknowledged message, then idle resource use. */
        START,
        /** A fresh server: idle resource use after many topics were used. */
        TOPICS,
        /** The size of the distribution; nothing runs. */
        SIZE
    }

    /** Workloads that need a real queue, and so cannot run against the no-op server. */
    private static final Set<Workload> NEEDS_A_QUEUE =
            EnumSet.of(END_TO_END, ORDERLY, POP, TRANSACTIONS, GRPC_SYNC_64, GRPC_END_TO_END);

    private final Flush flush;
    private final Kind kind;
    private final String arguments;

    Workload(Flush flush, Kind kind, String arguments) {
        this.flush = flush;
        this.kind = kind;
        this.arguments = arguments;
    }

    Flush flush() {
        return flush;
    }

    Kind kind() {
        return kind;
    }

    List<String> arguments() {
        return arguments.isEmpty() ? List.of() : List.of(arguments.split(" ", -1));
    }

    String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Whether it needs a server that speaks gRPC. */
    boolean isOverGrpc() {
        return this == GRPC_SYNC_64 || this == GRPC_END_TO_END;
    }

    /**
     * Returns whether the client must be warmed up because its JIT compilation would distort the result. There are two
     * such cases. The gRPC client cannot sustain the send rate until its code is compiled. And at only 1,000 messages
     * per second, each compilation delays enough messages to show in the 99th percentile.
     */
    boolean needsWarmClient() {
        return isOverGrpc() || this == END_TO_END || this == END_TO_END_FORCED;
    }

    /** Returns whether this workload runs on a server that is warmed up once and then shared with other workloads. */
    boolean runsOnWarmServer() {
        return kind == Kind.LOAD || kind == Kind.BACKLOG;
    }

    /**
     * Returns whether this workload also runs against the no-op server, to measure the client's maximum throughput.
     * Workloads with synchronous flush do not, because that server has no flush mode.
     */
    boolean showsCeiling() {
        return runsOnWarmServer() && flush == Flush.ASYNC && !NEEDS_A_QUEUE.contains(this);
    }

    /**
     * Returns the workload whose result against the no-op server is the client's maximum throughput for this workload.
     */
    Workload ceiling() {
        return switch (this) {
            case SYNC_64_FORCED -> SYNC_64;
            case SYNC_1_FORCED -> SYNC_1;
            case BATCH_32_FORCED -> BATCH_32;
            case TIMERS -> ASYNC_1000;
            default -> this;
        };
    }
}
