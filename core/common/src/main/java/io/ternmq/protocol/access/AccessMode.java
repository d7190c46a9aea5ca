package io.ternmq.protocol.access;

/** When clients must authenticate. */
public enum AccessMode {
    /** As soon as a user exists. */
    AUTO,
    /** Always. */
    REQUIRED,
    /** Never, even if users exist. For recovery after the last administrator's secret was lost. */
    OFF
}
