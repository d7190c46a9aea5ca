package io.ternmq.cluster.raft;

import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LogAppender;

/** Records a follower's reply to the notification that it must fetch the shard's log. */
final class SnapshotNotice {
    private SnapshotNotice() {}

    static void onReply(LogAppender appender, InstallSnapshotReplyProto reply) {
        FollowerInfo follower = appender.getFollower();
        follower.updateLastRpcResponseTime();
        switch (reply.getResult()) {
            case ALREADY_INSTALLED, SNAPSHOT_INSTALLED -> {
                follower.setSnapshotIndex(reply.getSnapshotIndex());
                follower.setAttemptedToInstallSnapshot();
                appender.getLeaderState().onFollowerCommitIndex(follower, reply.getSnapshotIndex());
            }
            case SUCCESS, SNAPSHOT_UNAVAILABLE -> follower.setAttemptedToInstallSnapshot();
            case NOT_LEADER -> {
                boolean _ = appender.onFollowerTerm(reply.getTerm());
            }
            default -> {} // the notification is repeated
        }
    }
}
