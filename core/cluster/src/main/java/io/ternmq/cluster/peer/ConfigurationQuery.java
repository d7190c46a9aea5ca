package io.ternmq.cluster.peer;

import java.io.IOException;
import java.util.Base64;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.util.ProtoUtils;

/**
 * Asks a replica for the Raft configuration with which another node may continue from a committed index. That is the
 * configuration at that index, or a later one: with a later one, the node cannot be elected before it has caught up.
 */
public final class ConfigurationQuery {
    private ConfigurationQuery() {}

    /** Returns the response to {@link PeerRpc#CONFIGURATION}, whose request is the index. */
    public static String response(RaftConfiguration current, long index) {
        var response = RaftConfigurationProto.newBuilder();
        var previous = ProtoUtils.toRaftPeerProtos(current.getPreviousPeers());
        if (!current.getPreviousPeers().isEmpty() && current.getLogEntryIndex() > index) {
            response.addAllPeers(previous); // the joint configuration may never be committed
        } else {
            response.addAllPeers(ProtoUtils.toRaftPeerProtos(current.getCurrentPeers()))
                    .addAllOldPeers(previous);
        }
        return Base64.getEncoder().encodeToString(response.build().toByteArray());
    }

    static RaftConfigurationProto parse(String response) throws IOException {
        return RaftConfigurationProto.parseFrom(Base64.getDecoder().decode(response));
    }
}
