package io.ternmq.cluster.raft;

import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;

/** Carries AppendEntries to one follower, in order. One thread at a time sends; any thread may close. */
interface AppendLink extends AutoCloseable {
    /** Called on a thread of the link. */
    interface Listener {
        void onReply(AppendEntriesReplyProto reply);

        void onEnd(Throwable cause);
    }

    /** May block until the link ends, if the follower has stopped reading. */
    void send(AppendEntriesRequestProto request) throws IOException;

    /** Returns the size up to which the next request is certain not to block; 0 if any might. */
    int unblockedBytes();

    @Override
    void close();
}
