package io.ternmq.cluster.raft;

import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;

/**
 * Makes a vote durable before its response is sent. Ratis renames {@code raft-meta} without an fsync of the directory, so a power cut
 * could undo the vote and let the node vote twice in one term. Thread-safe.
 */
public final class VoteFsync implements ServerInterceptor {
    private static final String VOTE_METHOD = "requestVote";

    private final Runnable fsync;

    /** @param fsync throws when it fails; the candidate then gets an error instead of the vote */
    public VoteFsync(Runnable fsync) {
        this.fsync = fsync;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        if (!VOTE_METHOD.equals(call.getMethodDescriptor().getBareMethodName())) {
            return next.startCall(call, headers);
        }
        return next.startCall(
                new SimpleForwardingServerCall<>(call) {
                    @Override
                    public void sendMessage(R response) {
                        fsync.run();
                        super.sendMessage(response);
                    }
                },
                headers);
    }
}
