package io.ternmq.protocol.remoting;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StoredOffsetTest {

    @Test
    void brokersSurviveFormattingAndParsing() {
        var random = new Random(1);
        List<String> names = List.of("", "broker-a", "broker-a-shard-1");
        for (int count = 1; count < 100; count++) {
            List<String> brokers =
                    random.ints(count, 0, names.size()).mapToObj(names::get).toList();

            assertThat(StoredOffset.parseBrokers(StoredOffset.formatBrokers(brokers), count))
                    .isEqualTo(brokers);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a", "1:a", "3:a", "0:a,2:b", "-1:a,3:b", "99999999999:a", "1:a,1:b,1:c"})
    void aListOfAnotherLengthIsRejected(String text) {
        assertThatThrownBy(() -> StoredOffset.parseBrokers(text, 2))
                .isInstanceOf(BadFieldException.class)
                .hasMessageContaining(StoredOffset.BROKERS_FIELD);
    }
}
