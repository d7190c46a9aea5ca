package io.ternmq.admin.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FairPolicyTest {
    @ParameterizedTest
    @ValueSource(strings = {"", "a.b", "a b,c=d", "%20", "100%", "$1\\", "two\r\nlines", "租户"})
    void aKeyOfAnyTextInheritsWhatItDoesNotSet(String key) {
        String name = FairSetting.CONCURRENCY.attribute(key);
        FairPolicy policy =
                FairPolicy.of(Map.of("fair.header", "tenant", "fair.concurrency", "4", "fair.rate", "0.5", name, "0"));

        assertThat(FairAttributes.problem(name, "0")).isNull();
        assertThat(name).doesNotContainPattern("[\\s,=]");
        assertThat(policy.rule(key)).isEqualTo(new KeyRule(1, 0, 0.5, false));
        assertThat(policy.rule("other")).isEqualTo(new KeyRule(1, 4, 0.5, false));
    }

    @Test
    void aShortenedKeyIsValidTextAndNamesItself() {
        String value = "😀".repeat(100);
        String key = FairPolicy.keyOf(value);

        assertThat(key)
                .matches("(😀){47}~[0-9a-f]{32}")
                .isEqualTo(FairPolicy.keyOf(key))
                .isNotEqualTo(FairPolicy.keyOf(value + "x"));
    }

    @Test
    void longKeysReachTheLimitOnBytesFirst() {
        Map<String, String> attributes = new HashMap<>(Map.of("fair.header", "tenant"));
        for (int i = 0; i < 800; i++) {
            attributes.put(FairSetting.PAUSED.attribute("租".repeat(120) + i), "true");
        }
        assertThat(FairAttributes.problem(attributes)).contains("800", "262144");
    }
}
