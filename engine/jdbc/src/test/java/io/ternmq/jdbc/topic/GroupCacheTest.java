package io.ternmq.jdbc.topic;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class GroupCacheTest {

    @Test
    void evictsTheLeastRecentlyLoadedGroupThatIsNotPaused() {
        GroupCache cache = new GroupCache(3);
        cache.put(new Group(1, "paused", 1, Map.of(Group.PAUSED, "true")));
        Stream.of("reloaded", "idle", "reloaded", "new").forEach(name -> cache.put(new Group(2, name, 1, Map.of())));

        assertThat(Stream.of("paused", "reloaded", "idle", "new").filter(name -> cache.get(name) != null))
                .containsExactly("paused", "reloaded", "new");
    }
}
