package io.ternmq.shard;

import io.ternmq.log.ReadLimits;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.TagFilter;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.AppendCommand;
import io.ternmq.shard.command.ErrorCode;
import io.ternmq.shard.record.RecordOutput;
import io.ternmq.shard.state.ShardState;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.zip.CRC32C;

/** For tests of the modules above: a shard without its thread, worked on round by round. */
public final class SteppedShard {
    private SteppedShard() {}

    /** What became of a send. */
    public enum Fate {
        /** Nobody has said yet. */
        OPEN,
        /** Acknowledged. */
        STORED,
        /** Nothing was changed. */
        REFUSED,
        /** It may be there or not. */
        UNKNOWN
    }

    /** A send under way. */
    public static final class Send extends AppendCommand {
        private Fate fate = Fate.OPEN;

        private Send(int queueNo, String topic, int queueId, String body) {
            super(queueNo, ShardFixture.encode(topic, queueId, body));
        }

        /** @return what is known of it */
        public Fate fate() {
            return fate;
        }

        @Override
        protected void onCommitted() {
            fate = Fate.STORED;
        }

        @Override
        protected void onRejected(ErrorCode reason, String detail) {
            fate = Fate.REFUSED;
        }

        @Override
        protected void onUnknown(String detail) {
            fate = Fate.UNKNOWN;
        }
    }

    /** One round. @return how much was done */
    public static int work(Shard shard) {
        return shard.doWork();
    }

    /** Submits a message; a round must follow. */
    public static Send send(Shard shard, String topic, int queueId, String body) {
        Topic known = Objects.requireNonNull(shard.catalog().topic(topic), topic);
        Send send = new Send(known.queueNo(queueId), topic, queueId, body);
        if (!shard.submit(send)) {
            send.onRejected(ErrorCode.STOPPED, "not taken");
        }
        return send;
    }

    /** @return the bodies of all messages of the queue */
    public static List<String> bodies(Shard shard, String topic, int queueId) {
        int queueNo =
                Objects.requireNonNull(shard.catalog().topic(topic), topic).queueNo(queueId);
        List<String> bodies = new ArrayList<>();
        ReadScratch scratch = new ReadScratch();
        MessageRecord record = new MessageRecord();
        long offset = 0;
        long end = shard.queues().maxOffset(queueNo);
        while (offset < end) {
            offset = shard.reader()
                    .read(
                            queueNo,
                            offset,
                            new ReadLimits(1_000, 1 << 20, 1_000),
                            TagFilter.ALL,
                            (buffer, index, length, at) -> {
                                record.wrap(buffer, index, length);
                                return bodies.add(new String(record.body(), StandardCharsets.UTF_8));
                            },
                            scratch)
                    .nextOffset();
        }
        return bodies;
    }

    /** @return the same for two logs whose control records have made the same state */
    public static int digest(ShardLog log) {
        var crc = new CRC32C();
        var out = new RecordOutput();
        for (int slice = 0; slice < ShardState.SLICE_COUNT; slice++) {
            log.state().writeSlice(slice, out.clear());
            byte[] bytes = new byte[out.length()];
            out.buffer().getBytes(0, bytes);
            crc.update(bytes);
        }
        return (int) crc.getValue();
    }
}
