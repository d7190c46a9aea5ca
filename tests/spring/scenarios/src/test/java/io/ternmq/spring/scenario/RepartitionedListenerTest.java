package io.ternmq.spring.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.Message;
import io.ternmq.spring.TernListener;
import io.ternmq.spring.TernTemplate;
import io.ternmq.spring.boot.TernMQAutoConfiguration;
import io.ternmq.spring.test.TernTest;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;

@SpringBootTest(classes = RepartitionedListenerTest.Steps.class, properties = "spring.main.web-application-type=none")
@TernTest
class RepartitionedListenerTest {

    private static final int KEYS = 16;
    private static final String SLOW = "key0";
    private static final List<Integer> PARTITION_COUNTS = List.of(2, 5, 3, 7);

    @SpringBootConfiguration
    @ImportAutoConfiguration(TernMQAutoConfiguration.class)
    static class Steps {

        private final Map<String, List<Integer>> handled = new ConcurrentHashMap<>();
        private final CountDownLatch release = new CountDownLatch(1);

        @TernListener(topics = "steps", group = "steps", ordered = true, concurrency = "4")
        void step(String body) throws InterruptedException {
            if (body.equals(SLOW + " 0")) {
                release.await();
            }
            String[] parts = body.split(" ", -1);
            handled.computeIfAbsent(parts[0], key -> new CopyOnWriteArrayList<>())
                    .add(Integer.valueOf(parts[1]));
        }
    }

    @Autowired
    private TernTemplate template;

    @Autowired
    private Steps steps;

    @Test
    void anOrderedListenerKeepsEachKeysOrderWhileThePartitionCountChanges() {
        Map<String, Set<Object>> partitions = new HashMap<>();
        try {
            for (int round = 0; round < PARTITION_COUNTS.size(); round++) {
                template.queue().admin().putTopic("steps", PARTITION_COUNTS.get(round));
                for (int i = 0; i < KEYS; i++) {
                    String key = "key" + i;
                    Message message = Message.to("steps").orderingGroup(key).body(key + " " + round);
                    partitions
                            .computeIfAbsent(key, absent -> new HashSet<>())
                            .add(template.queue().send(message).partition());
                }
            }
            assertThat(partitions.get(SLOW)).as("the slow key has moved").hasSizeGreaterThan(1);
            awaitHandled(KEYS - 1);
            assertThat(steps.handled).doesNotContainKey(SLOW);
        } finally {
            steps.release.countDown();
        }
        awaitHandled(KEYS);
    }

    private void awaitHandled(int keys) {
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(
                        () -> assertThat(steps.handled.values()).hasSize(keys).containsOnly(List.of(0, 1, 2, 3)));
    }
}
