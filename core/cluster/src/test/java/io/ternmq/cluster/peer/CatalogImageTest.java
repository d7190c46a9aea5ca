package io.ternmq.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.protocol.naming.SettingKey;
import io.ternmq.protocol.state.StateType;
import io.ternmq.protocol.state.StateValue;
import io.ternmq.shard.catalog.Catalog;
import io.ternmq.shard.catalog.Deletion;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.catalog.TopicConfig;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class CatalogImageTest {
    private static final int SEEDS = 50;
    private static final int STEPS = 30;
    private static final int NAMES = 6;

    private final Catalog original = new Catalog();
    private final Catalog copy = new Catalog();

    @Test
    void theCopyEqualsTheOriginalAfterAnyChanges() {
        for (int seed = 0; seed < SEEDS; seed++) {
            var random = new Random(seed);
            for (int step = 0; step < STEPS; step++) {
                change(random, seed * STEPS + step);
                if (random.nextInt(3) == 0) {
                    CatalogImage.apply(CatalogImage.of(original).encode(), copy);
                    assertSame("seed " + seed + ", step " + step);
                }
            }
        }
    }

    @Test
    void anIdenticalImageDoesNotChangeTheVersion() {
        original.publishTopic("orders", topic("orders", 4));
        original.publishGroup("billing", GroupConfig.of("billing"));
        CatalogImage.apply(CatalogImage.of(original).encode(), copy);
        long version = copy.version();
        CatalogImage.apply(CatalogImage.of(original).encode(), copy);
        assertThat(copy.version()).isEqualTo(version);
    }

    private void change(Random random, long position) {
        String name = "name-" + random.nextInt(NAMES);
        switch (random.nextInt(7)) {
            case 5 -> {
                StateType<Long> type = Deletion.TOPIC_POSITIONS;
                StateValue value =
                        random.nextBoolean() ? StateValue.ofText(type.format(position)) : type.encode(position);
                original.publishState(type.key(name).id(), random.nextBoolean() ? value : null);
            }
            case 0, 1 -> original.publishTopic(name, topic(name, 1 + random.nextInt(8)));
            case 2 -> {
                original.topicDeleted(name, position);
                original.publishTopic(name, null);
            }
            case 3 -> original.publishGroup(name, GroupConfig.of(name));
            case 4 -> {
                original.groupDeleted(name, position);
                original.publishGroup(name, null);
            }
            default ->
                original.publishSetting(
                        new SettingKey("space", name), random.nextBoolean() ? "value " + position : null);
        }
    }

    private void assertSame(String when) {
        assertThat(topics(copy)).as(when).isEqualTo(topics(original));
        assertThat(copy.groups()).as(when).containsExactlyInAnyOrderElementsOf(original.groups());
        assertThat(copy.table().all(Deletion.TOPIC_POSITIONS))
                .as(when)
                .isEqualTo(original.table().all(Deletion.TOPIC_POSITIONS));
        assertThat(copy.settings()).as(when).isEqualTo(original.settings());
        assertThat(copy.deletedTopics().after(-1))
                .as(when)
                .isEqualTo(original.deletedTopics().after(-1));
        assertThat(copy.deletedGroups().after(-1))
                .as(when)
                .isEqualTo(original.deletedGroups().after(-1));
    }

    private static Map<TopicConfig, Integer> topics(Catalog catalog) {
        return catalog.topics().stream().collect(Collectors.toMap(Topic::config, Topic::queueCount));
    }

    private static Topic topic(String name, int queues) {
        int[] queueNos = new int[queues];
        for (int i = 0; i < queues; i++) {
            queueNos[i] = i;
        }
        return new Topic(TopicConfig.of(name, queues), queueNos);
    }
}
