package io.ternmq.server.kafka;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("soak")
class RaftLogErasureTest {
    private static final String SECRET = "a value that must not stay";

    @TempDir
    private Path folder;

    @Test
    void aMessageLeavesTheRaftLogsOfAQuietClusterWhichThenStaysIdle() throws Exception {
        try (var cluster = KafkaSetup.cluster(folder, 1, "log.erasure-time=1m");
                var producer = cluster.producer()) {
            producer.send(new ProducerRecord<>("orders", SECRET.getBytes(ISO_8859_1)))
                    .get();
            assertThat(holders()).isNotEmpty();

            await().atMost(Duration.ofMinutes(1))
                    .ignoreExceptions()
                    .until(() -> holders().isEmpty());

            List<List<Path>> seen = new ArrayList<>(List.of(List.of()));
            await().atMost(Duration.ofMinutes(2))
                    .during(Duration.ofSeconds(25))
                    .ignoreExceptions()
                    .until(() -> seen.set(0, raftSegments()).equals(seen.get(0)));
            assertThat(seen.get(0)).as("the open segment of each node").hasSize(3);
            assertThat(producer.send(new ProducerRecord<>("orders", new byte[1]))
                            .get()
                            .hasOffset())
                    .isTrue();
        }
    }

    private List<Path> holders() throws IOException {
        List<Path> holders = new ArrayList<>();
        for (Path segment : raftSegments()) {
            if (Files.readString(segment, ISO_8859_1).contains(SECRET)) {
                holders.add(segment);
            }
        }
        return holders;
    }

    private List<Path> raftSegments() throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(file -> String.valueOf(file.getFileName()).startsWith("log_"))
                    .sorted()
                    .toList();
        }
    }
}
