package io.ternmq.protocol.send;

/** The kind of sender: a {@link ClientKind}, or the server itself, whose implementation is in the broker. */
public interface SendOrigin {

    /** The kinds of clients that the broker treats differently. */
    enum ClientKind implements SendOrigin {
        STANDARD,
        /** A single message in RocketMQ's remoting protocol. */
        REMOTING,
        REMOTING_BATCH,
        GRPC,
        /** A gRPC send that the server has routed by its key. */
        GRPC_ROUTED
    }
}
