package io.ternmq.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.log.LogSettings;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What may be set, and what is so when nothing is. */
class EmbeddedSettingsTest {

    @Test
    void limitsOfMemoryFitIt() {
        LogSettings log =
                EmbeddedSettings.of(Map.of("memory", "16777216"), true).shard().log();
        assertThat(log.reserveBytes()).isEqualTo(2 << 20);
        assertThat(log.segmentBytes()).isEqualTo(2 << 20);
        assertThat(log.retention().bytesMax()).isEqualTo(8 << 20);
    }

    @Test
    void aFolderIsBoundByItsDiskAlone() {
        LogSettings log = EmbeddedSettings.of(Map.of(), false).shard().log();
        assertThat(log.reserveBytes()).isEqualTo(LogSettings.defaults().reserveBytes());
        assertThat(log.retention().bytesMax()).isEqualTo(Long.MAX_VALUE);
    }

    /** Programs set them, and rely on the others. */
    @Test
    void releasedSettingsAreThereWithTheirDefaults() {
        Map<String, String> released = Map.of(
                "flush", "sync",
                "partitions", "4",
                "segment.size", "268435456",
                "memory", "268435456",
                "accept-damage", "false");
        assertThat(EmbeddedSettings.of(released, false)).isEqualTo(EmbeddedSettings.of(Map.of(), false));
        assertThat(EmbeddedSettings.of(Map.of(), false).retention()).hasDays(7);
    }

    @Test
    void damageIsAcceptedOrNot() {
        assertThat(EmbeddedSettings.of(Map.of(), false).acceptCorruption()).isFalse();
        assertThat(EmbeddedSettings.of(Map.of("accept-damage", "true"), false).acceptCorruption())
                .isTrue();
        assertThatThrownBy(() -> EmbeddedSettings.of(Map.of("accept-damage", "maybe"), false))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("accept-damage: 'maybe'");
    }

    @ParameterizedTest
    @CsvSource({
        "retention.time, PT0S",
        "retention.time, PT-3H",
        "retention.time, P999999999999D",
        "memory, 9223372036854775807",
        "memory, 10 miles",
        "segment.size, 1024"
    })
    void aWrongValueIsRefusedByTheNameThatWasSet(String name, String value) {
        assertThatThrownBy(() -> EmbeddedSettings.of(Map.of(name, value), true).shard())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith(name + ": ")
                .hasMessageContaining(value)
                .hasMessageContaining("(expected: ");
    }
}
