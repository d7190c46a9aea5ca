package io.ternmq.checker.history;

/** What the caller of an operation learned. */
public enum Outcome {
    OK,
    /** The operation was reported to have had no effect. */
    FAILED,
    /** The operation may take effect at any time after its start, or never. */
    UNKNOWN
}
