package io.ternmq.cluster.config;

/** The steps in which a running cluster turns on TLS. Nodes can reach each other if they are at most one step apart. */
public enum NodeTlsMode {
    /** Accepts TLS and plain text, and connects in plain text. */
    ALLOWED,
    /** Accepts TLS and plain text, and connects with TLS. */
    PREFERRED,
    /** Accepts only TLS. No other mode keeps anyone out. */
    REQUIRED
}
