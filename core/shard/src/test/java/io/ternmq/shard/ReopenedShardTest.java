package io.ternmq.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.log.LogSettings;
import io.ternmq.log.storage.DiskDirectory;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.shard.ShardSettings.Flush;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.catalog.TopicConfig;
import io.ternmq.shard.command.EncodedMessage;
import io.ternmq.shard.command.Outcome;
import io.ternmq.shard.command.StateCommands;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.SystemNanoClock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A shard that is closed and opened anew in a running process, again and again, while senders go on. */
@Tag("slow")
class ReopenedShardTest {
    private static final int SENDERS = 4;
    private static final int LIVES = 8;
    private static final int STORED_IN_A_LIFE = 300;

    @TempDir
    private Path folder;

    private final AtomicReference<Shard> current = new AtomicReference<>();
    private final AtomicBoolean stopped = new AtomicBoolean();

    /** Waits for what becomes of it. */
    private static final class Sent extends ShardFixture.Sent {
        private final CompletableFuture<Boolean> isStored = new CompletableFuture<>();

        Sent(int queueNo, EncodedMessage message) {
            super(queueNo, message);
        }

        @Override
        protected void onCommitted() {
            isStored.complete(true);
        }

        @Override
        protected void onRejected(ErrorCode reason, String detail) {
            isStored.complete(false);
        }
    }

    private Shard open() throws IOException {
        ShardSettings settings =
                ShardSettings.of(LogSettings.defaults().withSizes(1 << 20, 1 << 16, 1 << 16), Flush.SYNC);
        ShardLog log =
                ShardLog.open(settings, DiskDirectory.open(folder), SystemEpochClock.INSTANCE, ShardListener.NO_OP);
        Shard shard =
                Shard.lead(settings, log, SystemEpochClock.INSTANCE, SystemNanoClock.INSTANCE, ShardListener.NO_OP);
        shard.start();
        return shard;
    }

    /** Sends numbers in order, each until it is stored. @return how many were */
    private int send(int queueId) {
        int number = 0;
        while (!stopped.get()) {
            Shard shard = current.get();
            int queueNo =
                    Objects.requireNonNull(shard.catalog().topic("orders")).queueNo(queueId);
            Sent sent = new Sent(queueNo, ShardFixture.encode("orders", queueId, Integer.toString(number)));
            if (shard.submit(sent) && sent.isStored.join()) {
                number++;
            } else {
                Thread.onSpinWait(); // it closes: the next one opens soon
            }
        }
        return number;
    }

    @Test
    void losesNothingThatItAcknowledged() throws Exception {
        current.set(open());
        CompletableFuture<Topic> topic = new CompletableFuture<>();
        assertThat(current.get().submit(StateCommands.putTopic(TopicConfig.of("orders", SENDERS), new Made(topic))))
                .isTrue();
        topic.get(30, TimeUnit.SECONDS);
        List<CompletableFuture<Integer>> senders = new ArrayList<>();
        for (int i = 0; i < SENDERS; i++) {
            int queueId = i;
            senders.add(CompletableFuture.supplyAsync(() -> send(queueId), task -> new Thread(task).start()));
        }
        for (int life = 0; life < LIVES; life++) {
            Shard shard = current.get();
            while (shard.stats().appendedMessages() < STORED_IN_A_LIFE) {
                Thread.onSpinWait();
            }
            shard.close();
            current.set(open());
        }
        stopped.set(true);
        List<Integer> counts = new ArrayList<>();
        for (CompletableFuture<Integer> sender : senders) {
            counts.add(sender.get(30, TimeUnit.SECONDS));
        }
        current.get().close();
        try (ShardFixture shard = new ShardFixture(() -> DiskDirectory.open(folder))) {
            for (int queueId = 0; queueId < SENDERS; queueId++) {
                List<String> stored = shard.read("orders", queueId);
                assertThat(stored).hasSize(counts.get(queueId));
                assertThat(stored.get(stored.size() - 1)).isEqualTo(Integer.toString(counts.get(queueId) - 1));
            }
        }
    }

    /** Hears of the topic. */
    private record Made(CompletableFuture<Topic> topic) implements Outcome<Topic> {
        @Override
        public void onCommitted(Topic result) {
            topic.complete(result);
        }

        @Override
        public void onRejected(ErrorCode errorCode, String detail) {
            topic.completeExceptionally(new IllegalStateException(detail));
        }
    }
}
