package io.ternmq.cluster.recovery;

import io.ternmq.cluster.peer.NodeStatus;
import io.ternmq.cluster.peer.PeerRequest;
import io.ternmq.cluster.peer.Peers;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.RaftPeer;

/** Another replica, from which the log is fetched. */
public interface LogSource {
    String name();

    NodeStatus status() throws IOException;

    /** Returns the Raft configuration with which to continue from an index that the source has applied. */
    RaftConfigurationProto configuration(long index) throws IOException;

    ByteBuffer request(PeerRequest request, long position) throws IOException;

    static List<LogSource> of(List<RaftPeer> nodes, Peers peers) {
        return nodes.stream().map(node -> of(node, peers)).toList();
    }

    private static LogSource of(RaftPeer node, Peers peers) {
        return new LogSource() {
            @Override
            public String name() {
                return node.getId().toString();
            }

            @Override
            public NodeStatus status() throws IOException {
                return peers.status(node.getId());
            }

            @Override
            public RaftConfigurationProto configuration(long index) throws IOException {
                return peers.configuration(node, index);
            }

            @Override
            public ByteBuffer request(PeerRequest request, long position) throws IOException {
                return peers.request(node.getId(), request, position);
            }
        };
    }
}
