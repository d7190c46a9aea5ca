package io.ternmq.server.kafka;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.kafka.api.MetadataApi;
import io.ternmq.kafka.api.OffsetFetchApi;
import io.ternmq.kafka.api.ProduceApi;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.node.ShardHandle;
import io.ternmq.node.ShardRouter;
import io.ternmq.server.ServerFixture;
import io.ternmq.server.settings.LiveSettings;
import io.ternmq.server.settings.NewShard;
import io.ternmq.server.settings.NodePlan;
import io.ternmq.server.settings.ServerConfig;
import io.ternmq.server.settings.SettingsByShard;
import io.ternmq.server.wiring.KafkaListener;
import io.ternmq.server.wiring.NodeRuntime;
import io.ternmq.server.wiring.StandaloneShards;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.SystemNanoClock;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What Kafka's clients see of a shard that fails while its node stays available. */
@Tag("soak")
class KafkaShardFailureTest {
    private static final String TOPIC = "orders";
    private static final SimpleRecord RECORD = new SimpleRecord(new byte[1]);

    private ShardHandle shard;
    private NodeRuntime runtime;
    private StandaloneShards shards;
    private KafkaListener listener;
    private WireClient client;

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        ServerConfig config = ServerFixture.settings(
                folder, "server.shards=1", "grpc.enabled=false", "mqtt.enabled=false", "http.enabled=false");
        NodePlan plan = NodePlan.of(config);
        shard = ShardHandle.unreplicated(0, plan.firstShard().remoting().brokerName());
        runtime = new NodeRuntime(
                plan,
                new LiveSettings(config, true),
                new ShardRouter(List.of(shard)),
                plan.keys(),
                SystemEpochClock.INSTANCE,
                SystemNanoClock.INSTANCE);
        shards = new StandaloneShards(runtime, new NewShard(config));
        shards.start(SettingsByShard.standalone(config, plan.firstShard()));
        listener = requireNonNull(KafkaListener.open(runtime, null, () -> true));
        client = new WireClient(listener.port());
        var created = List.of(new MetadataApi.WantedTopic(new UUID(0, 0), TOPIC));
        client.call(MetadataApi.API, 12, new MetadataApi.Request(created, true, false, false));
        assertThat(produce(MemoryRecords.withRecords(Compression.NONE, RECORD))).isEqualTo(KafkaError.NONE);
    }

    @AfterEach
    void stop() throws IOException {
        client.close();
        listener.close();
        shards.close();
        runtime.close();
    }

    private KafkaError produce(MemoryRecords batch) throws IOException {
        var topic = new ProduceApi.TopicData(TOPIC, List.of(new ProduceApi.PartitionData(0, batch.buffer())));
        return client.call(ProduceApi.API, 9, new ProduceApi.Request(null, (short) -1, 0, List.of(topic)))
                .responses()
                .get(0)
                .partitionResponses()
                .get(0)
                .errorCode();
    }

    @Test
    void aFailedBatchClosesTheConnectionUnlessItIsIdempotent() throws IOException {
        requireNonNull(shard.local()).broker().shard().close();

        assertThat(produce(MemoryRecords.withIdempotentRecords(Compression.NONE, 7, (short) 0, 0, RECORD)))
                .isEqualTo(KafkaError.NOT_LEADER_OR_FOLLOWER);
        assertThat(produce(MemoryRecords.withRecords(Compression.NONE, RECORD)))
                .isEqualTo(KafkaError.NOT_LEADER_OR_FOLLOWER);
        assertThat(client.awaitClose()).isZero();
    }

    @Test
    void offsetFetchReportsALoadingCoordinatorWhileTheShardHasNoLeader() throws IOException {
        shard.resign(requireNonNull(shard.local()));

        var wanted = List.of(new OffsetFetchApi.WantedTopic(TOPIC, List.of(0)));
        var response =
                client.call(OffsetFetchApi.API, 7, new OffsetFetchApi.Request("billing", wanted, List.of(), false));

        assertThat(response.errorCode()).isEqualTo(KafkaError.COORDINATOR_LOAD_IN_PROGRESS);
    }
}
