package io.ternmq.protocol.window;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ParkedGateKeysTest {

    @ParameterizedTest
    @CsvSource({
        "'', '', '', false",
        "'', tenant, tenant, false",
        "tenant, tenant, tenant, false",
        "tenant, tenant, '', true",
        "tenant, '', '', true",
        "tenant, region, region, true"
    })
    void aParkedBacklogHoldsAllKeysOfAWindowThatCannotRecognizeIt(
            String parkedHeader, String groupHeader, String windowHeader, boolean holds) {
        Set<Long> listed = new HashSet<>();
        GateKeys.listParked(new ParkedKey(1, 0, 10, 10), parkedHeader, groupHeader, listed);

        assertThat(GateKeys.holdsOrderingKey(2, windowHeader, listed::contains)).isEqualTo(holds);
    }
}
