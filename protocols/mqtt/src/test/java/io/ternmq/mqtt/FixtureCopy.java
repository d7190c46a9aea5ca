package io.ternmq.mqtt;

import io.ternmq.broker.core.PeerShardReader;
import io.ternmq.log.ReadScratch;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.shard.ShardLog;
import io.ternmq.shard.command.FormerPosition;
import io.ternmq.shard.tail.FoundRecord;
import io.ternmq.shard.tail.LogTail;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The shard of another fixture, as a node has a copy of it.
 *
 * @param elsewhere whether it is read as if only other nodes had it
 * @param log null while it is not open
 */
record FixtureCopy(int number, BooleanSupplier elsewhere, Supplier<@Nullable ShardLog> log) implements PeerShardReader {
    @Override
    public boolean isRemote() {
        return elsewhere.getAsBoolean();
    }

    @Override
    public long position() {
        ShardLog open = log.get();
        return open == null ? NOT_OPEN : open.log().committedPosition();
    }

    @Override
    public long read(LogTail tail, long from, Consumer<MessageRecord> taker, ReadScratch scratch) {
        ShardLog open = log.get();
        long[] end = {NOT_OPEN};
        boolean unused = open != null
                && open.log().readIfOpen(visited -> end[0] = tail.read(visited, open.catalog(), from, taker, scratch));
        return end[0];
    }

    @Override
    public boolean find(long[] positions, FoundRecord found, ReadScratch scratch) {
        ShardLog open = log.get();
        return open != null
                && open.log().readIfOpen(visited -> {
                    MessageRecord record = new MessageRecord();
                    for (int i = 0; i < positions.length; i++) {
                        boolean unused = FormerPosition.read(
                                visited.reader(), visited.keys(), positions[i], found.sink(i, record), scratch);
                    }
                });
    }
}
