package io.ternmq.cluster.raft;

import io.ternmq.cluster.storage.ConfirmedIndexFile;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects a member that has fewer entries than it once confirmed, as on an older copy of its directory. The evidence is
 * the commit index of every member, which Ratis sends with each AppendEntries: Raft never removes an entry up to there.
 * Thread-safe.
 */
final class RollbackDetector {
    private static final Logger LOG = LoggerFactory.getLogger(RollbackDetector.class);

    /** In a smaller group, every quorum includes the intact member, and that member alone cannot admit a new id. */
    private static final int MEMBERS_MIN = 3;

    private final RaftServer.Division member;
    private final ConfirmedIndexFile file;
    private final Set<RaftPeerId> reported = ConcurrentHashMap.newKeySet();
    private volatile Map<RaftPeerId, Long> stored;

    RollbackDetector(RaftServer.Division member) {
        this.member = member;
        this.file = new ConfirmedIndexFile(
                member.getRaftStorage().getStorageDir().getCurrentDir().toPath());
        this.stored = file.read();
    }

    /** Throws if the leader knows that the local member has had more entries. */
    static void checkOwnLog(RaftServer.Division member, AppendEntriesRequestProto request) throws LostEntriesException {
        RaftLog log = member.getRaftLog();
        for (CommitInfoProto known : request.getCommitInfosList()) {
            if (known.getCommitIndex() > log.getLastCommittedIndex()
                    && known.getServer().getId().equals(member.getId().toByteString())
                    && known.getCommitIndex() >= log.getNextIndex()
                    && canRejoin(member)) {
                throw new LostEntriesException(log.getNextIndex() - 1, known.getCommitIndex());
            }
        }
    }

    private static boolean canRejoin(RaftServer.Division member) {
        return member.getRaftConf().getCurrentPeers().size() >= MEMBERS_MIN;
    }

    /** Throws if a candidate or voter, whose log ends at this index, has had more entries. */
    void checkPeer(RaftPeerId peer, long lastIndex) throws IOException {
        long confirmed = confirmed().getOrDefault(peer, RaftLog.INVALID_LOG_INDEX);
        if (lastIndex >= confirmed || !canRejoin(member)) {
            return;
        }
        String problem = "The Raft log of " + peer + " ends at index " + lastIndex + " (expected: at least " + confirmed
                + ", which it has confirmed)";
        // A delayed message of an intact member looks the same, but by then there is a leader.
        if (member.getInfo().getLeaderId() == null && reported.add(peer)) {
            LOG.warn("{}. It does not count in elections, and rejoins once the other nodes have a leader", problem);
        }
        throw new IOException(problem);
    }

    /** Returns what is stored about a member, which Ratis forgets when it restarts. */
    long storedIndex(RaftPeerId peer) {
        return stored.getOrDefault(peer, RaftLog.INVALID_LOG_INDEX);
    }

    /** Writes only if something has changed. */
    synchronized void store() throws IOException {
        Map<RaftPeerId, Long> confirmed = confirmed();
        if (!confirmed.equals(stored)) {
            file.write(confirmed);
            stored = confirmed;
        }
    }

    private Map<RaftPeerId, Long> confirmed() {
        Map<RaftPeerId, Long> confirmed = new HashMap<>(stored);
        for (CommitInfoProto known : member.getCommitInfos()) {
            confirmed.merge(RaftPeerId.valueOf(known.getServer().getId()), known.getCommitIndex(), Math::max);
        }
        confirmed
                .entrySet()
                .removeIf(entry -> entry.getValue() < 0
                        || entry.getKey().equals(member.getId())
                        || member.getRaftConf().getPeer(entry.getKey()) == null);
        return confirmed;
    }
}
