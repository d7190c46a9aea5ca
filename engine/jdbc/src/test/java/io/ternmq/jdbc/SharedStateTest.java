package io.ternmq.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.InvalidRequestException;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.MySqlDialect;
import io.ternmq.jdbc.sql.PostgresDialect;
import io.ternmq.jdbc.state.Entry;
import io.ternmq.jdbc.state.EntryRows;
import io.ternmq.jdbc.state.SharedState;
import java.sql.Connection;
import java.sql.SQLException;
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
    void entriesAreComparedAndSetAndLeasesHaveOneHolder(DatabaseKind kind) throws SQLException {
        try (DatabaseTools first = open(kind);
                DatabaseTools second = open(kind);
                Connection connection = DatabaseServer.shared(kind).connect()) {
            SharedState one = first.engine().state();
            SharedState other = second.engine().state();
            Dialect dialect = kind.isPostgres() ? new PostgresDialect("state_") : MySqlDialect.of("state_");
            comparesAndSets(new EntryRows(dialect), connection, other);
            listsByBytes(one);
            losesNoUpdate(one, other);
            elects(one, other);
        }
    }

    private static void comparesAndSets(EntryRows rows, Connection connection, SharedState other) throws SQLException {
        String text = "tern_ $now '\0\\ \uD83D\uDC26";
        assertThat(other.stamp("cas")).isZero();
        assertThat(rows.put(connection, "cas", new Entry("a", text, 1), Entry.ABSENT))
                .isTrue();
        assertThat(rows.put(connection, "cas", new Entry("a", "late", 2), Entry.ABSENT))
                .isFalse();
        assertThat(other.list("cas", "", 9)).containsExactly(new Entry("a", text, 1));
        long stamp = other.stamp("cas");

        assertThat(rows.put(connection, "cas", new Entry("a", text, 3), 1)).isTrue();
        assertThat(other.stamp("cas")).isNotEqualTo(stamp);
        assertThat(rows.put(connection, "cas", new Entry("a", "stale", 4), 1)).isFalse();
        assertThat(rows.delete(connection, "cas", "a", 1)).isFalse();
        assertThat(rows.delete(connection, "cas", "a", 3)).isTrue();
        assertThat(rows.get(connection, "cas", "a")).isEmpty();
        assertThatThrownBy(() -> other.update("cas", "n".repeat(513), none -> Optional.of("")))
                .isInstanceOf(InvalidRequestException.class)
                .hasMessageContaining("512 bytes");
    }

    private static void listsByBytes(SharedState state) {
        List.of("b", "é", "B", "a ", "a").forEach(name -> state.update("list", name, none -> Optional.of("")));
        assertThat(state.list("list", "", 9)).extracting(Entry::name).containsExactly("B", "a", "a ", "b", "é");
        assertThat(state.list("list", "a", 1)).extracting(Entry::name).containsExactly("a ");
    }

    private static void losesNoUpdate(SharedState one, SharedState other) {
        CompletableFuture<Void> racing = CompletableFuture.runAsync(() -> count(other));
        count(one);
        racing.join();
        assertThat(one.list("count", "", 1).get(0).value()).hasSize(40);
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
