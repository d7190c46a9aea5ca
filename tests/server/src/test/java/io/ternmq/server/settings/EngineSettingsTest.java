package io.ternmq.server.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.server.ServerFixture;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EngineSettingsTest {

    @ParameterizedTest
    @CsvSource({
        "log.retention-time=3d, PT1H",
        "log.retention-time=10s, PT10S",
        "log.retention-time=10s backup.grace=1h, PT1H"
    })
    void theDefaultGracePeriodIsAtMostTheRetentionTime(String settings, Duration grace) {
        ServerConfig config = ServerFixture.settings(Path.of("data"), settings.split(" ", -1));

        assertThat(EngineSettings.shard(config).log().retention().graceMs()).isEqualTo(grace.toMillis());
    }

    @ParameterizedTest
    @CsvSource({"transaction.timeout=6s, true", "transaction.check-max=15, false"})
    void overdueTransactionsAreKeptUnlessTheCheckLimitIsSet(String setting, boolean isKept) {
        ServerConfig config = ServerFixture.settings(Path.of("data"), setting);

        assertThat(EngineSettings.shard(config).transactions().keepsOverdue()).isEqualTo(isKept);
    }
}
