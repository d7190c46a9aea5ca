package io.ternmq.broker.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.admin.DefinitionAdmin.TopicDefinition;
import io.ternmq.admin.Page;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.protocol.legacy.PartitionFormula;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.naming.SettingKey;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.catalog.TopicConfig;
import io.ternmq.shard.catalog.TopicPart;
import io.ternmq.shard.command.ShardCountChanges;
import io.ternmq.shard.command.StateCommands;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.agrona.concurrent.SystemEpochClock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoredPartitionMapTest {
    /** The current shard count, as passed to the catalog; no stored map may depend on it. */
    private static final int CURRENT = 9;

    @TempDir
    private Path folder;

    private OpenShard first;

    @BeforeEach
    void open() {
        first = new OpenShard(folder.resolve("first"), 0);
    }

    @AfterEach
    void close() {
        first.close();
    }

    private void put(String name, int queues) {
        first.run(admin -> admin.topics().put(TopicConfig.of(name, queues)));
    }

    private void setShardCount(int count) {
        first.run(admin -> admin.shard().change(decision -> ShardCountChanges.set(decision, count)));
    }

    private String map(String name) {
        return PartitionFormula.text(first.catalog().partitionMap(name, CURRENT));
    }

    @Test
    void existingTopicsGetTheMapInEffectOnceThereAreSeveralShards() {
        var recorder = new ShardCountRecorder(() -> true, shard -> true, SystemEpochClock.INSTANCE);
        put("orders", 4);
        first.run(recorder::work);
        assertThat(first.catalog().shardCount()).isZero();

        try (var second = new OpenShard(folder.resolve("second"), 1)) {
            first.join(second);
            first.run(new ShardCountRecorder(() -> false, shard -> true, SystemEpochClock.INSTANCE)::work);
            assertThat(first.catalog().shardCount()).isZero();
            first.run(recorder::work);
            first.run(recorder::work);
        }

        assertThat(first.catalog().shardCount()).isEqualTo(2);
        assertThat(map("orders")).isEqualTo("2");
    }

    @Test
    void aTopicWithAnExactTotalKeepsItWhenShardsAreAdded() {
        first.run(admin -> admin.topics().createWithTotal("config", 1, TopicAdmin.Change.NONE));
        setShardCount(4);
        first.run(admin -> admin.topics().createWithTotal("orders", 6, TopicAdmin.Change.NONE));
        first.run(admin -> admin.topics().growToTotal("orders", 8));
        first.restart();

        assertThat(List.of(map("config"), map("orders"))).containsExactly("1", "[0,1,2,3,1,2,0,3]");
    }

    @Test
    void aShardOutsideTheMapRejectsMessagesAndListsNoPartitions() {
        first.run(admin -> admin.topics().createWithTotal("config", 1, TopicAdmin.Change.NONE));
        try (var second = new OpenShard(folder.resolve("second"), 1)) {
            first.join(second);
            second.run(admin -> {
                admin.topics().put(TopicConfig.of("config", 1));
                assertThat(admin.topics()
                                .partitions("config", new Page.Request("", 10))
                                .items())
                        .isEmpty();
                var send = new ResendRequest("config", Map.of(), new byte[1], 0, 0, 0);
                assertThatThrownBy(() -> admin.shard().producer().send(send))
                        .hasMessageContaining("has no partitions in this shard");
            });
        }
    }

    @Test
    void aRestartKeepsIdsListsKeysAndFences() {
        put("unlisted", 2);
        setShardCount(2);
        put("orders", 2);
        first.run(admin -> admin.topics().createWithTotal("config", 5, TopicAdmin.Change.NONE));
        setShardCount(3);
        put("orders", 3);
        Map<String, TopicPart> before = parts();
        first.restart();
        assertThat(parts()).isEqualTo(before);

        assertThat(first.catalog().topics()).noneMatch(Topic::isTranslated);
        assertThat(first.catalog().shardCount()).isEqualTo(3);
    }

    private Map<String, TopicPart> parts() {
        return Stream.of("unlisted", "orders", "config")
                .map(first.catalog()::topic)
                .collect(Collectors.toMap(Topic::name, Topic::part));
    }

    @Test
    void aTopicGrowsToAnUnevenTotal() {
        setShardCount(3);
        put("orders", 1);
        first.run(admin -> admin.topics().growToTotal("orders", 4));

        assertThat(map("orders")).isEqualTo("[0,1,2,0]");
    }

    @Test
    void smallTopicsSpreadEvenlyAcrossARestart() {
        setShardCount(3);
        int[] counts = new int[3];
        for (int i = 0; i < 30; i++) {
            String name = "small-" + i;
            first.run(admin -> admin.topics().createWithTotal(name, 1, TopicAdmin.Change.NONE));
            counts[first.catalog().partitionMap(name, CURRENT).shard(0)]++;
            if (i == 10) {
                first.restart();
            }
        }
        assertThat(counts).containsExactly(10, 10, 10);
        assertThat(first.catalog().topics()).extracting(Topic::id).doesNotHaveDuplicates();
    }

    @Test
    void aNamesakeWithTheSameTotalKeepsTheRoute() {
        setShardCount(3);
        first.run(admin -> {
            admin.topics().createWithTotal("orders", 2, TopicAdmin.Change.NONE);
            admin.topics().delete("orders");
            admin.topics().createWithTotal("other", 1, TopicAdmin.Change.NONE);
        });
        first.restart();
        first.run(admin -> admin.topics().createWithTotal("orders", 2, TopicAdmin.Change.NONE));

        assertThat(first.catalog().partitionMap("orders", CURRENT)).hasToString("[0,1]");
    }

    @Test
    void aNewShardChangesNoMapAndServesNewTopics() {
        setShardCount(2);
        put("old", 4);
        setShardCount(3);
        setShardCount(3);
        put("new", 4);
        first.restart();

        assertThat(List.of(map("old"), map("new"))).containsExactly("2", "3");
    }

    @Test
    void onlyGrowingExtendsATopicToNewShards() {
        setShardCount(2);
        put("orders", 2);
        put("orders", 4);
        setShardCount(3);
        put("orders", 1);
        put("orders", 4);
        assertThat(map("orders")).isEqualTo("2");

        put("orders", 5);
        put("orders", 6);
        assertThat(map("orders")).isEqualTo("2x4,3");

        setShardCount(5);
        first.run(admin -> admin.definitions().put(List.of(new TopicDefinition("orders", 8, null, null)), List.of()));
        first.restart();
        assertThat(map("orders")).isEqualTo("2x4,3x6,5");
    }

    @Test
    void aTopicThatIsCreatedAgainGetsANewMap() {
        setShardCount(2);
        put("orders", 4);
        setShardCount(3);
        put("orders", 8);
        SettingKey key = new SettingKey(
                SettingKey.PARTITIONER, "map-" + first.catalog().topic("orders").id());

        first.run(admin -> admin.topics().delete("orders"));
        assertThat(first.catalog().setting(key)).isNull();
        put("orders", 2);
        assertThat(map("orders")).isEqualTo("3");

        first.run(admin -> admin.shard().<String>execute(outcome -> StateCommands.putSetting(key, "2x4,3", outcome)));
        assertThat(map("orders")).as("a leftover of an older leader").isEqualTo("3");
    }

    @Test
    void aTopicThatEachShardCreatesByItselfIsOnAllShards() {
        setShardCount(2);
        TopicConfig retries = TopicConfig.of(Names.retryTopic("billing"), 1);
        first.run(admin -> admin.shard().<Topic>execute(outcome -> StateCommands.putTopic(retries, outcome)));

        assertThat(map(retries.name())).isEqualTo(Integer.toString(CURRENT));
    }
}
