package io.ternmq.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.InvalidRequestException;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import io.ternmq.jdbc.state.Entry;
import io.ternmq.jdbc.state.SharedState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Two engines on the same tables stand for two processes. */
class SharedStateTest {

    private static DatabaseTools open(DatabaseKind kind) {
        return DatabaseTools.open(DatabaseServer.shared(kind).defaultUrl(), Map.of("prefix", "state_"));
    }

    @ParameterizedTest
    @EnumSource(DatabaseKind.class)
    void entriesAreComparedAndSetAndLeasesHaveOneHolder(DatabaseKind kind) {
        try (DatabaseTools first = open(kind);
                DatabaseTools second = open(kind)) {
            SharedState one = JdbcProvider.state(first.engine());
            SharedState other = JdbcProvider.state(second.engine());
            comparesAndSets(one, other);
            listsByBytes(one);
            losesNoUpdate(one, other);
            elects(one, other);
        }
    }

    private static void comparesAndSets(SharedState one, SharedState other) {
        String text = "tern_ $now '\0\\ \uD83D\uDC26";
        assertThat(one.stamp("cas")).isZero();
        assertThat(one.put("cas", "a", text, Entry.ABSENT)).isTrue();
        assertThat(other.put("cas", "a", "late", Entry.ABSENT)).isFalse();
        Entry stored = other.get("cas", "a").orElseThrow();
        long stamp = other.stamp("cas");
        assertThat(stored.value()).isEqualTo(text);

        assertThat(one.put("cas", "a", text, stored.version())).isTrue();
        assertThat(other.stamp("cas")).isNotEqualTo(stamp);
        assertThat(other.put("cas", "a", "stale", stored.version())).isFalse();
        assertThat(other.delete("cas", "a", stored.version())).isFalse();
        assertThat(other.delete("cas", "a", other.version("cas", "a"))).isTrue();
        assertThat(one.get("cas", "a")).isEmpty();
        assertThatThrownBy(() -> one.put("cas", "n".repeat(513), "", Entry.ABSENT))
                .isInstanceOf(InvalidRequestException.class)
                .hasMessageContaining("512 bytes");
    }

    private static void listsByBytes(SharedState state) {
        List.of("b", "é", "B", "a ", "a")
                .forEach(name ->
                        assertThat(state.put("list", name, "", Entry.ABSENT)).isTrue());
        assertThat(state.list("list", "", 9)).extracting(Entry::name).containsExactly("B", "a", "a ", "b", "é");
        assertThat(state.list("list", "a", 1)).extracting(Entry::name).containsExactly("a ");
        assertThat(state.listBackwards("list", "", 2)).extracting(Entry::name).containsExactly("é", "b");
        assertThat(state.listBackwards("list", "a", 9)).extracting(Entry::name).containsExactly("B");
        assertThat(state.deleteBefore("list", "b")).isEqualTo(3);
    }

    private static void losesNoUpdate(SharedState one, SharedState other) {
        CompletableFuture<Void> racing = CompletableFuture.runAsync(() -> count(other));
        count(one);
        racing.join();
        assertThat(one.get("count", "n").orElseThrow().value()).hasSize(40);
    }

    private static void count(SharedState state) {
        for (int i = 0; i < 20; i++) {
            assertThat(state.update("count", "n", value -> Optional.of(value.orElse("") + '|')))
                    .isPresent();
        }
    }

    private static void elects(SharedState one, SharedState other) {
        Duration hour = Duration.ofHours(1);
        assertThat(one.acquire("job", hour)).isTrue();
        other.release("job");
        assertThat(other.acquire("job", hour)).isFalse();
        assertThat(one.acquire("job", Duration.ZERO))
                .as("renewed, and expired at once")
                .isTrue();
        assertThat(other.acquire("job", hour)).isTrue();
        other.release("job");
        assertThat(one.acquire("job", hour)).isTrue();
    }
}
