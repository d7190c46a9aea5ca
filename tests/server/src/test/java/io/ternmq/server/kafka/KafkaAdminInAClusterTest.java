package io.ternmq.server.kafka;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

/** The same on three nodes with three shards. */
@Tag("soak")
class KafkaAdminInAClusterTest extends KafkaAdminTest {

    @Override
    KafkaSetup open(Path folder, String... settings) throws IOException {
        return KafkaSetup.cluster(folder, 3, settings);
    }
}
