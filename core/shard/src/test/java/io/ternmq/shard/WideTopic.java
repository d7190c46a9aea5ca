package io.ternmq.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.log.TestBatches;
import io.ternmq.log.storage.FaultyDisk;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.EncodedMessage;
import java.util.Collections;

/** A topic whose few bytes take several files of the queue index, because each of its queues has a block of runs. */
final class WideTopic {
    static final String NAME = "wide";

    /** More than a queue's small and medium blocks hold. */
    static final int MESSAGES_PER_QUEUE = 300;

    /** The first file, the reserve of one, and a preallocated one. */
    static final int INDEX_FILES_AT_REST_MAX = 3;

    private static final int QUEUE_COUNT = 640;

    private WideTopic() {}

    static void create(ShardFixture shard) {
        Topic topic = shard.topic(NAME, QUEUE_COUNT);
        for (int queueId = 0; queueId < QUEUE_COUNT; queueId++) {
            fill(shard, topic, queueId);
        }
    }

    static void fill(ShardFixture shard, Topic topic, int queueId) {
        var items = Collections.nCopies(MESSAGES_PER_QUEUE, new TestBatches.Item("", "v", ""));
        var batch = TestBatches.whole(topic.name(), queueId, true, items);
        var sent = new ShardFixture.Sent(
                topic.queueNo(queueId),
                EncodedMessage.ofBatch(batch.buffer(), 0, batch.buffer().capacity(), batch.summary()));
        assertThat(shard.shard().submit(sent)).isTrue();
        shard.work();
        assertThat(sent.stored).isTrue();
    }

    static long indexFileCount(FaultyDisk disk) {
        return disk.paths().stream()
                .filter(path -> path.startsWith("index/blocks-128-"))
                .count();
    }
}
