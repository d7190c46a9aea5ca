package io.ternmq.mqtt.topic;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.protocol.mqtt.TopicFilter;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FilterSketchTest {
    private final Random random = new Random(34);

    private String name(String... levels) {
        return random.ints(1 + random.nextInt(4), 0, levels.length)
                .mapToObj(i -> levels[i])
                .collect(Collectors.joining("/"));
    }

    private TopicFilter filter() {
        return TopicFilter.of(name("a", "b", "", "+") + (random.nextInt(4) == 0 ? "/#" : ""));
    }

    @Test
    void findsEveryMatchingFilterAndFewOthers() {
        FilterSketch sketch = new FilterSketch();
        List<TopicFilter> filters = Stream.generate(this::filter).limit(50).toList();
        filters.forEach(sketch::add);
        for (int i = 0; i < 1_000; i++) {
            String name = name("a", "b", "c", "");
            assertThat(sketch.match(name, 100))
                    .as(name)
                    .containsExactlyInAnyOrder(filters.stream()
                            .filter(filter -> filter.matches(name))
                            .mapToLong(filter -> FilterSketch.key(filter.toString()))
                            .distinct()
                            .toArray());
        }

        FilterSketch devices = new FilterSketch();
        IntStream.range(0, 50_000).forEach(i -> devices.add(TopicFilter.of("device" + i + "/set")));
        assertThat(IntStream.range(0, 50_000).filter(i -> devices.match("device" + i + "/set", 9).length == 0))
                .isEmpty();
        assertThat(IntStream.range(0, 50_000).filter(i -> devices.match("device" + i + "/state", 9).length > 0))
                .hasSizeLessThan(500);
    }

    @Test
    void keysKeepTheirStoredValues() {
        assertThat(FilterSketch.key("a/+/#")).isEqualTo(0x204361C9710E6DD2L);
    }

    @Test
    void coveringAndOverlappingAgreeWithMatching() {
        List<String> names = Stream.generate(() -> name("a", "b", "c", "") + (random.nextBoolean() ? "/c" : ""))
                .limit(30_000)
                .distinct()
                .toList();
        for (int i = 0; i < 300; i++) {
            TopicFilter one = filter();
            TopicFilter other = filter();
            assertThat(one.overlaps(other))
                    .as("%s %s", one, other)
                    .isEqualTo(names.stream().filter(other::matches).anyMatch(one::matches));
            assertThat(one.covers(other))
                    .as("%s %s", one, other)
                    .isEqualTo(names.stream().filter(other::matches).allMatch(one::matches));
        }
    }
}
