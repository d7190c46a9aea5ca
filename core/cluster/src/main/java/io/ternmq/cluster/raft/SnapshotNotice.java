package io.ternmq.cluster.raft;

import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LogAppender;

/** Records a follower's reply to the notification that it must fetch the shard's log. */
final class SnapshotNotice {
    private SnapshotNotice() {}

    static void onReply(LogAppender appender, InstallSnapshotReplyProto reply) {
        FollowerInfo follower = appender.getFollower();
        follower.updateLastRpcResponseTime();
        InstallSnapshotResult result = reply.getResult();
        if (result == InstallSnapshotResult.ALREADY_INSTALLED || result == InstallSnapshotResult.SNAPSHOT_INSTALLED) {
            follower.setSnapshotIndex(reply.getSnapshotIndex());
            follower.setAttemptedToInstallSnapshot();
            appender.getLeaderState().onFollowerCommitIndex(follower, reply.getSnapshotIndex());
        } else if (result == InstallSnapshotResult.SUCCESS || result == InstallSnapshotResult.SNAPSHOT_UNAVAILABLE) {
            follower.setAttemptedToInstallSnapshot();
        } else if (result == InstallSnapshotResult.NOT_LEADER) {
            boolean _ = appender.onFollowerTerm(reply.getTerm());
        }
    }
}
