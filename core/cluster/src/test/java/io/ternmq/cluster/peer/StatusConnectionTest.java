package io.ternmq.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.peer.Observers.Observer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StatusConnectionTest {
    private static final long PATIENCE_MS = 30_000;
    private static final NodeAddress WITHOUT_HOST = new NodeAddress("[]", 1);

    @TempDir
    private Path directory;

    /** Callers expect a node to be unreachable now and then, so they do not warn of an IOException. */
    @Test
    void anInvalidStatusIsNotMistakenForAnUnreachableNode() throws IOException {
        try (var node = new StatusServer(directory);
                var connection = new StatusConnection(node.peer(), node.group(), null, PATIENCE_MS)) {
            await().atMost(Duration.ofMillis(PATIENCE_MS))
                    .ignoreException(IOException.class)
                    .until(() -> connection.poll(() -> 0, PATIENCE_MS).isPresent());

            node.reportObservers(List.of(new Observer(WITHOUT_HOST, 0)));

            assertThatThrownBy(() -> connection.poll(() -> 0, PATIENCE_MS))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("expected: HOST:PORT");

            node.reportObservers(List.of());
            assertThat(connection.poll(() -> 0, PATIENCE_MS)).isPresent();
        }
    }
}
