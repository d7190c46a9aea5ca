package io.ternmq.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.log.storage.FaultyDisk;
import io.ternmq.shard.command.InternalCommand;
import org.junit.jupiter.api.Test;

class ShardQueueLimitTest {
    @Test
    void aFullMailboxIsReportedBeforeItRejectsAndUntilAMinuteAfter() {
        try (ShardFixture shard = new ShardFixture(new FaultyDisk(1)::root)) {
            for (int i = 0; i < shard.shard().mailboxCountMax(); i++) {
                assertThat(shard.shard().submit(new InternalCommand(decision -> {})))
                        .isTrue();
            }
            assertThat(shard.limitProblems())
                    .singleElement()
                    .asString()
                    .startsWith("shard-queue: limit nearly reached");

            assertThat(shard.shard().submit(new InternalCommand(decision -> {})))
                    .isFalse();
            shard.work();
            assertThat(shard.limitProblems()).singleElement().asString().startsWith("shard-queue: limit reached once");

            shard.clock.advance(60_000);
            assertThat(shard.limitProblems()).isEmpty();
        }
    }
}
