package io.ternmq.protocol.message;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class HashesTest {
    @Test
    void theHashOfATagIsThatOfItsString() {
        assertThat(TagHash.of("paid")).isEqualTo("paid".hashCode());
        assertThat(TagHash.of(null)).isZero();
        assertThat(TagHash.of("")).isZero();
    }

    @Property(seed = "1")
    void theHashOfATagInABufferIsTheSame(@ForAll String text) {
        byte[] bytes = text.getBytes(UTF_8);
        String readBack = new String(bytes, UTF_8);
        assertThat(TagHash.of(new UnsafeBuffer(bytes), 0, bytes.length)).isEqualTo(readBack.hashCode());
    }

    /** These values stand in files: they never change. */
    @Test
    void keyHashesAreStable() {
        assertThat(KeyHash.of("orders", "k1")).isEqualTo(0xF21956795EE3768FL);
        assertThat(KeyHash.of("größe", "schlüssel")).isEqualTo(0xE5747A6EB6BC0735L);
        assertThat(IdRange.hash("orders", "7F0000010A2B18B4AAC2000000000001")).isEqualTo(0x21772B9BB0E0703EL);
        assertThat(KeyHash.of("", "")).isEqualTo(0x186570448A57CF7BL);
    }

    @Property(seed = "1")
    void theHashOfAKeyInABufferIsTheSame(@ForAll String topic, @ForAll String key) {
        byte[] bytes = key.getBytes(UTF_8);
        assertThat(KeyHash.of(KeyHash.topicSeed(topic), new UnsafeBuffer(bytes), 0, bytes.length))
                .isEqualTo(KeyHash.of(topic, key))
                .isNotZero();
    }

    /** Unique keys of one client only count up. */
    @Test
    void keysThatCountUpDifferInTheBitsThatTheIndexSortsBy() {
        long prefixes = IntStream.range(0, 200_000)
                .mapToLong(i -> KeyHash.of("orders", "7F0000010A2B18B4AAC2" + String.format("%012X", i)) >>> 17)
                .distinct()
                .count();
        assertThat(prefixes).isGreaterThan(199_990);
    }

    @Test
    void topicAndKeyDoNotRunTogether() {
        assertThat(KeyHash.of("ab", "c")).isNotEqualTo(KeyHash.of("a", "bc"));
    }
}
