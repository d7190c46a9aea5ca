package io.ternmq.broker.member;

import io.ternmq.protocol.member.Connection;
import io.ternmq.protocol.member.Member;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The members of one group by connection, with their last heartbeat times. Guarded by the lock of Membership. */
final class MemberTable {
    private final IdentityHashMap<Connection, Entry> byConnection = new IdentityHashMap<>(2);

    /** Records a heartbeat and returns the connection's previous member, or null. */
    @Nullable
    Member onHeartbeat(Member member, long nowMs) {
        Entry old = byConnection.put(member.connection(), new Entry(member, nowMs));
        return old == null ? null : old.member;
    }

    @Nullable
    Member remove(Connection connection) {
        Entry old = byConnection.remove(connection);
        return old == null ? null : old.member;
    }

    /** Adds the connections whose last heartbeat was before the deadline. */
    void collectExpired(long deadlineMs, List<Connection> expired) {
        for (Map.Entry<Connection, Entry> entry : byConnection.entrySet()) {
            if (entry.getValue().lastHeartbeatMs < deadlineMs) {
                expired.add(entry.getKey());
            }
        }
    }

    @Nullable
    Member byClientId(String clientId) {
        for (Entry entry : byConnection.values()) {
            if (entry.member.clientId().equals(clientId)) {
                return entry.member;
            }
        }
        return null;
    }

    List<Member> members() {
        List<Member> members = new ArrayList<>(byConnection.size());
        byConnection.values().forEach(entry -> members.add(entry.member));
        members.sort(Comparator.comparing(Member::clientId));
        return members;
    }

    List<Connection> connections() {
        return new ArrayList<>(byConnection.keySet());
    }

    boolean isEmpty() {
        return byConnection.isEmpty();
    }

    private record Entry(Member member, long lastHeartbeatMs) {}
}
