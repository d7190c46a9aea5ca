package io.ternmq.remoting.send;

import io.ternmq.node.messaging.GroupMembers;
import io.ternmq.protocol.member.Member;
import io.ternmq.protocol.remoting.LanguageCode;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.remoting.connection.RemotingConnection;
import java.util.List;
import java.util.Map;

/**
 * Registers the sender of a half message in its producer group. Heartbeats do this too, but the first heartbeat may
 * arrive 30 seconds after the first message, and until then transaction checks would go to other group members.
 */
final class TransactionalProducerRegistrar {
    private final GroupMembers members;

    TransactionalProducerRegistrar(GroupMembers members) {
        this.members = members;
    }

    void prepared(RemotingConnection connection, RemotingFrame request, String group) {
        String id = connection.id().isEmpty() ? connection.remoteAddress() : connection.id();
        if (!group.isEmpty()
                && members.checkJoinLimits(connection.owner(), connection.member(), id, Map.of(), List.of(group))
                        == null) {
            Member member = new Member(
                    id,
                    LanguageCode.name(request.language()),
                    request.version(),
                    connection.member(),
                    connection.principal());
            members.joinProducers(member, group);
        }
    }
}
