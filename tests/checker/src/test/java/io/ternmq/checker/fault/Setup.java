package io.ternmq.checker.fault;

/** The kinds of target, as far as they differ in what can go wrong. */
public enum Setup {
    CLUSTER,
    SERVER,
    FILE,
    DATABASE,
    /** A server or cluster whose clients tolerate a restore that takes it back in time. */
    BACKUPS,
    /** A server or cluster with a standby at a second site. */
    SITES
}
