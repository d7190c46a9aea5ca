package io.ternmq.grpc;

import io.ternmq.admin.problem.LimitKind;

/**
 * The limits of the gRPC server.
 *
 * @param connectionsMax the maximum number of connections; more are closed immediately
 * @param callsPerConnectionMax the maximum in-flight calls per connection, including long polls
 * @param callsMax the maximum in-flight calls over all connections; more fail
 * @param messageBytesMax the maximum size of a request; a larger one fails its call. It also bounds the time
 *     that the published protobuf parsers, which can be slow, spend on one request
 * @param metadataBytesMax the maximum size of a call's headers; larger ones fail the call
 * @param inboundBytesMax the maximum total size of in-flight requests, including partly received ones; the connection
 *     that exceeds it is closed
 * @param busyBytesMax sends get 'too many requests' while in-flight requests exceed this size
 * @param outboundBytesMax receives get 'too many requests' while clients have more unread bytes than this
 * @param sessionsMax the maximum number of clients with a telemetry stream
 * @param roleCharsMax the maximum total length of the topics, groups and filters that those clients declare
 * @param stalledMs how long a client may read nothing while a response waits, before it is disconnected
 * @param idleMs how long a connection may have no call before it is closed
 */
public record GrpcLimits(
        int connectionsMax,
        int callsPerConnectionMax,
        int callsMax,
        int messageBytesMax,
        int metadataBytesMax,
        long inboundBytesMax,
        long busyBytesMax,
        long outboundBytesMax,
        int sessionsMax,
        long roleCharsMax,
        long stalledMs,
        long idleMs) {
    private static final int MIB = 1024 * 1024;

    public static final GrpcLimits DEFAULT = new GrpcLimits(
            4_096,
            4_096,
            LimitKind.GRPC_CALLS.max(),
            8 * MIB,
            16 * 1024,
            32L * MIB,
            24L * MIB,
            16L * MIB,
            16_384,
            8L * MIB,
            30_000,
            120_000);

    public GrpcLimits {
        if (busyBytesMax < messageBytesMax || inboundBytesMax < busyBytesMax) {
            throw new IllegalArgumentException("busyBytesMax: " + busyBytesMax + " (expected: " + messageBytesMax + ".."
                    + inboundBytesMax + ", between messageBytesMax and inboundBytesMax)");
        }
    }

    public GrpcLimits withStalledMs(long newStalledMs) {
        return new GrpcLimits(
                connectionsMax,
                callsPerConnectionMax,
                callsMax,
                messageBytesMax,
                metadataBytesMax,
                inboundBytesMax,
                busyBytesMax,
                outboundBytesMax,
                sessionsMax,
                roleCharsMax,
                newStalledMs,
                idleMs);
    }
}
