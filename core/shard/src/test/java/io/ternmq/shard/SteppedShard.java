package io.ternmq.shard;

import io.ternmq.log.ReadLimits;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.TagFilter;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.AppendCommand;
import io.ternmq.shard.record.RecordOutput;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.zip.CRC32C;

/** Drives a shard without its thread, one round at a time. For the tests of other modules. */
public final class SteppedShard {
    private SteppedShard() {}

    /** The outcome of a send. */
    public enum Fate {
        /** No response yet. */
        OPEN,
        /** Acknowledged. */
        STORED,
        /** Rejected; nothing was stored. */
        REFUSED,
        /** It may or may not be stored. */
        UNKNOWN
    }

    /** A send in flight. */
    public static final class Send extends AppendCommand {
        private Fate fate = Fate.OPEN;

        private Send(int queueNo, String topic, int queueId, String body) {
            super(queueNo, ShardFixture.encode(topic, queueId, body));
        }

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

    /** Runs one round, and returns the amount of work done. */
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

    /** Returns the bodies of all messages in the queue. */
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

    /** Returns a digest that is equal for logs whose control records produce the same state. */
    public static int digest(ShardLog log) {
        var crc = new CRC32C();
        var out = new RecordOutput();
        int sliceCount = log.state().sliceCount();
        for (int slice = 0; slice < sliceCount; slice++) {
            log.state().writeSlice(slice, sliceCount, out.clear());
            byte[] bytes = new byte[out.length()];
            out.buffer().getBytes(0, bytes);
            crc.update(bytes);
        }
        return (int) crc.getValue();
    }
}
