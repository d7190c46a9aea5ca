package io.ternmq.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TraceParentTest {

    private static final String TRACE = "0123456789abcdef0123456789abcdef";
    private static final String SPAN = "00000000000000a1";
    private static final String IDS = "-" + TRACE + "-" + SPAN + "-";

    private static Optional<TraceParent> parse(String value) {
        return TraceParent.of(Map.of("traceparent", value));
    }

    @Test
    void onlyTheLowestFlagMeansSampled() {
        assertThat(parse("00" + IDS + "03")).hasValue(new TraceParent(TRACE, SPAN, true));
        assertThat(parse("00" + IDS + "02")).hasValue(new TraceParent(TRACE, SPAN, false));
    }

    @Test
    void aLaterVersionMayAddFields() {
        assertThat(parse("01" + IDS + "01-more")).hasValue(new TraceParent(TRACE, SPAN, true));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "00" + IDS,
                "ff" + IDS + "01",
                "00" + IDS + "0A",
                "00" + IDS + "01-more",
                "00" + IDS + "01\n",
                "00-00000000000000000000000000000000-" + SPAN + "-01",
                "00-" + TRACE + "-0000000000000000-01"
            })
    void anInvalidValueIsIgnored(String value) {
        assertThat(parse(value)).isEmpty();
    }
}
