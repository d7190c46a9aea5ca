package io.ternmq.spring.cloud;

/** When a binding acknowledges a message. */
enum AckMode {
    /** When the function returns. For a reactive function, that is before it has processed the message. */
    AUTO,
    /** When the function calls the message's {@link io.ternmq.spring.Acknowledgement}. */
    MANUAL
}
