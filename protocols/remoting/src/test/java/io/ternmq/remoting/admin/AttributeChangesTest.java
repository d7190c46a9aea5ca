package io.ternmq.remoting.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class AttributeChangesTest {
    @Test
    void plusSetsAndMinusTakesAway() {
        Map<String, String> changes = AttributeChanges.parse("+a=1, +b=2=3,-c");

        assertThat(AttributeChanges.apply(Map.of("a", "0", "c", "9", "d", "4"), changes))
                .isEqualTo(Map.of("a", "1", "b", "2=3", "d", "4"));
    }

    @Test
    void anEmptyChangeKeepsAllAttributes() {
        assertThat(AttributeChanges.apply(Map.of("a", "0"), AttributeChanges.parse(null)))
                .isEqualTo(Map.of("a", "0"));
        assertThat(AttributeChanges.apply(Map.of("a", "0"), AttributeChanges.parse(" ")))
                .isEqualTo(Map.of("a", "0"));
    }

    @Test
    void aNameWithoutASignIsSet() {
        assertThat(AttributeChanges.apply(Map.of(), Map.of("a", "1"))).isEqualTo(Map.of("a", "1"));
    }
}
