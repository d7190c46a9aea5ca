package io.ternmq.protocol.access;

/** When clients must authenticate. */
public enum AccessMode {
    /** As soon as a user exists. A server that other machines can reach takes {@link #REQUIRED} instead. */
    AUTO,
    /** Always. */
    REQUIRED,
    /** Never, even if users exist. For trials and tests. */
    OFF
}
