package io.ternmq.bench.compare;

/** When a server acknowledges a message. */
enum Flush {
    /** Before fsync. */
    ASYNC,
    /** After fsync. */
    SYNC
}
