package io.ternmq.cluster.peer;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.metrics.SegmentedRaftLogMetrics;
import org.apache.ratis.util.PureJavaCrc32C;
import org.jspecify.annotations.Nullable;

/**
 * Makes Ratis checksum its log entries with the JDK's CRC-32C, which uses the processor's instruction. The values are
 * the same, but Ratis' own implementation looks up every byte in a table.
 *
 * <p>Ratis creates a checksum for each segment, and has no setting for it. Its log writer calls this metrics object
 * just before it writes each entry. This class uses that call as a hook to replace the checksum on the writer's thread.
 */
final class RatisChecksum extends SegmentedRaftLogMetrics {
    private final Object writer;
    private final Intrinsic checksum = new Intrinsic();
    private @Nullable Object lastSegment;

    private RatisChecksum(RaftGroupMemberId member, Object writer) {
        super(member);
        this.writer = writer;
    }

    /** Replaces the checksum of the member's Raft log. Call once the member has started. */
    static void install(RaftServer.Division member) {
        Object writer = RatisThreads.read(member.getRaftLog(), "fileLogWorker", Object.class);
        RatisThreads.write(writer, "raftLogMetrics", new RatisChecksum(member.getMemberId(), writer));
    }

    @Override
    public void onRaftLogAppendEntry() {
        Object segment = RatisThreads.read(writer, "out", Object.class);
        if (segment != lastSegment) {
            RatisThreads.write(segment, "checksum", checksum);
            lastSegment = segment;
        }
    }

    private static final class Intrinsic extends PureJavaCrc32C {
        private final CRC32C crc = new CRC32C();

        /** The null check is needed because the superclass' constructor calls this before {@code crc} is set. */
        @Override
        public void reset() {
            if (crc != null) {
                crc.reset();
            }
        }

        @Override
        public void update(ByteBuffer entry) {
            crc.update(entry);
        }

        @Override
        public void update(byte[] bytes, int offset, int length) {
            crc.update(bytes, offset, length);
        }

        @Override
        public long getValue() {
            return crc.getValue();
        }
    }
}
