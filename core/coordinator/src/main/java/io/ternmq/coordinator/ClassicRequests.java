package io.ternmq.coordinator;

import io.ternmq.coordinator.GroupRequest.JoinClassic;
import io.ternmq.coordinator.GroupRequest.MemberRef;
import io.ternmq.coordinator.GroupRequest.SyncClassic;
import java.util.function.Consumer;

/** Serves the members that use the classic protocol. */
interface ClassicRequests {
    void join(JoinClassic request, MemberOrigin origin, Consumer<GroupReply<JoinedGeneration>> reply, long nowMs);

    void sync(SyncClassic request, Consumer<GroupReply<SyncedGroup>> reply, long nowMs);

    void heartbeat(MemberRef who, int memberGeneration, long nowMs);
}
