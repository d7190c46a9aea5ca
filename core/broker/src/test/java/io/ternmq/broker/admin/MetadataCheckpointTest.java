package io.ternmq.broker.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.fixtures.Seeds;
import io.ternmq.shard.catalog.Catalog;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.catalog.TopicConfig;
import io.ternmq.shard.command.StateCommand;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import org.agrona.concurrent.SystemEpochClock;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Shards that are loaded from checkpoints replicate metadata like shards that never stopped. Two servers run the same
 * random program, during which they get a second shard, and only one of them restarts.
 */
class MetadataCheckpointTest {
    private static final int STEPS = 60;

    @TempDir
    private Path directory;

    static LongStream seeds() {
        return Seeds.range(2);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shardsLoadedFromCheckpointsDecideLikeShardsThatNeverStopped(long seed) {
        var random = new Random(seed);
        try (var running = new Server(directory.resolve("running"), seed);
                var restarted = new Server(directory.resolve("restarted"), seed)) {
            for (int step = 0; step < STEPS; step++) {
                if (random.nextInt(8) == 0) {
                    restarted.restart(random);
                }
                if (step == STEPS / 2) {
                    running.addShard();
                    restarted.addShard();
                }
                running.change();
                restarted.change();
                assertThat(restarted.state()).as("seed %d, step %d", seed, step).isEqualTo(running.state());
            }
        }
    }

    private static final class Server implements AutoCloseable {
        private final Path directory;
        private final Random program;
        private final List<OpenShard> shards = new ArrayList<>();

        /** Each stands for a lagging replica of the metadata shard that has kept its memory. */
        private final List<Catalog> replicas = new ArrayList<>();

        Server(Path directory, long seed) {
            this.directory = directory;
            this.program = new Random(~seed);
            shards.add(new OpenShard(directory.resolve("0"), 0));
        }

        void addShard() {
            shards.add(new OpenShard(directory.resolve("1"), 1));
            shards.get(0).join(shards.get(1));
            replicate();
        }

        void restart(Random random) {
            replicas.add(shards.get(0).catalog());
            shards.get(random.nextInt(shards.size())).restart();
        }

        void change() {
            String name = "name-" + program.nextInt(6);
            shards.get(0).run(admin -> {
                switch (program.nextInt(6)) {
                    case 0 -> admin.topics().remove(name);
                    case 1 -> admin.groups().remove(name, program.nextBoolean());
                    case 2, 3 -> admin.groups().put(GroupConfig.of(name));
                    default -> admin.topics().put(TopicConfig.of(name, 2));
                }
            });
            if (shards.size() > 1) {
                replicate();
            }
        }

        private void replicate() {
            replicateFrom(shards.get(0).catalog());
            replicas.forEach(this::replicateFrom);
            shards.get(0).run(admin -> admin.tombstones().work());
        }

        private void replicateFrom(Catalog source) {
            shards.get(1).run(new MetadataReplicator(() -> source, SystemEpochClock.INSTANCE)::work);
        }

        List<Set<Object>> state() {
            return shards.stream()
                    .map(shard -> {
                        Set<Object> state = new HashSet<>(shard.catalog().groups());
                        shard.catalog().topics().forEach(topic -> state.add(topic.config()));
                        // A topic that was deleted and copied again looks the same, but has lost its messages.
                        int queueCount = shard.ask(admin -> admin.shard()
                                .<Integer>execute(outcome -> StateCommand.read(
                                        outcome,
                                        decision -> decision.state().topics().createdQueueCount())));
                        state.add(queueCount + " queues created");
                        return state;
                    })
                    .toList();
        }

        @Override
        public void close() {
            shards.forEach(OpenShard::close);
        }
    }
}
