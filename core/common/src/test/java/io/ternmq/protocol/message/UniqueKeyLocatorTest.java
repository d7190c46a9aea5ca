package io.ternmq.protocol.message;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class UniqueKeyLocatorTest {
    /** Several have the same length, so that near misses occur at the offset of the previous key. */
    private static final List<String> BEFORE = List.of("", "a\1b\2", "a\1bc", "a\1b\1", "\2\2\2\2", "TAGS\1paid\2");

    private static final List<String> AFTER =
            List.of("", "\1", "\1\2", "\1k", "\1k\2", "S\1k\2", "\2k", "\1a-key-of-several-words\2a\1b\2", "\1k\1l\2");

    @Test
    void findsWhatAFullScanFindsWhateverThePreviousMessageWas() {
        var locator = new UniqueKeyLocator();
        var random = new Random(1);
        int foundCount = 0;
        for (int i = 0; i < 5_000; i++) {
            String properties = BEFORE.get(random.nextInt(BEFORE.size()))
                    + (random.nextInt(8) == 0 ? "UNIQ_KEX" : "UNIQ_KEY")
                    + AFTER.get(random.nextInt(AFTER.size()));
            var buffer = new UnsafeBuffer(("body" + properties + "\1next record").getBytes(US_ASCII));

            String found = locator.locate(buffer, 4, properties.length())
                    ? buffer.getStringWithoutLengthAscii(locator.keyIndex(), locator.keyLength())
                    : null;

            assertThat(found)
                    .as(properties)
                    .isEqualTo(MessageProperties.find(buffer, 4, properties.length(), PropertyNames.UNIQUE_KEY));
            foundCount += found == null ? 0 : 1;
        }
        assertThat(foundCount).isBetween(1_000, 4_000);
    }
}
