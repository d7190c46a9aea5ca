package io.ternmq.protocol.codec;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class VarintsTest {

    @Test
    void bothFormsAgreeAndReturnEveryNumber() {
        var random = new SplittableRandom(1);
        for (int i = 0; i < 2_000; i++) {
            long value = random.nextLong() >>> (i % Long.SIZE);
            byte[] array = new byte[1 + Varints.BYTES_MAX];
            int end = Varints.write(array, 1, value);
            var stream = new ByteArrayOutputStream();
            Varints.write(stream::write, value);

            assertThat(stream.toByteArray()).hasSize(Varints.size(value)).isEqualTo(Arrays.copyOfRange(array, 1, end));
            assertThat(Varints.end(array, 1, array.length, Varints.BYTES_MAX)).isEqualTo(end);
            assertThat(Varints.read(array, 1, end)).isEqualTo(value);
            assertThat(Varints.read(new ByteArrayInputStream(stream.toByteArray())::read))
                    .isEqualTo(value);
            assertThat(Varints.unzigzag(Varints.zigzag(-value))).isEqualTo(-value);
        }
    }

    @Test
    void theLowestBitsComeFirst() {
        byte[] bytes = new byte[2];

        assertThat(Varints.write(bytes, 0, Varints.zigzag(150))).isEqualTo(2);
        assertThat(bytes).containsExactly(0xAC, 0x02);
    }

    @Test
    void aTruncatedOrOverlongNumberHasNoEnd() {
        byte[] threeBytes = {-1, -1, 1};

        assertThat(Varints.end(threeBytes, 0, 2, Varints.BYTES_MAX)).isEqualTo(-1);
        assertThat(Varints.end(threeBytes, 0, 3, 2)).isEqualTo(-1);
    }
}
