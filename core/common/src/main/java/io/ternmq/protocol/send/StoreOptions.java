package io.ternmq.protocol.send;

import io.ternmq.protocol.send.SendOrigin.ClientKind;

/**
 * What the broker must know about a send, besides its messages and its target.
 *
 * @param call what the application's call asks for
 * @param producerGroup the group that receives transaction checks
 * @param retryMax the retry limit for a message that a consumer sends to its retry topic; negative for the group's
 */
public record StoreOptions(SendOrigin origin, SendOptions call, String producerGroup, int retryMax) {
    public static final int GROUPS_RETRY_MAX = -1;
    public static final StoreOptions STANDARD = of(ClientKind.STANDARD);

    public static StoreOptions of(SendOrigin origin) {
        return new StoreOptions(origin, SendOptions.NONE, "", GROUPS_RETRY_MAX);
    }

    public StoreOptions with(SendOptions newCall) {
        return newCall.equals(call) ? this : new StoreOptions(origin, newCall, producerGroup, retryMax);
    }

    public StoreOptions withProducerGroup(String group) {
        return group.equals(producerGroup) ? this : new StoreOptions(origin, call, group, retryMax);
    }

    /** Returns whether the client may repeat a send with the same id, without saying so in {@link #call}. */
    public boolean retriesUnmarked() {
        return (origin == ClientKind.REMOTING || origin == ClientKind.REMOTING_BATCH || origin == ClientKind.GRPC)
                && call.equals(SendOptions.NONE);
    }

    /** Returns whether the message's type must match the topic's declared type. Only gRPC clients know that type. */
    public boolean enforcesMessageType() {
        return origin == ClientKind.GRPC || origin == ClientKind.GRPC_ROUTED;
    }

    /** Returns whether the messages may become {@link io.ternmq.protocol.message.WideRecords}. */
    public boolean allowsWide() {
        return origin != ClientKind.REMOTING;
    }
}
