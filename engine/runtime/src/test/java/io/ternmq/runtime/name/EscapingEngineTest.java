package io.ternmq.runtime.name;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Method;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EscapingEngineTest {
    /** An inherited default would silently hide the engine's own implementation. */
    @ParameterizedTest
    @ValueSource(classes = {EscapingEngine.class, EscapingMember.class, EscapingProtocolAdmin.class})
    void everyMethodIsForwarded(Class<?> decorator) {
        assertThat(decorator.getMethods())
                .isNotEmpty()
                .filteredOn(Method::isDefault)
                .isEmpty();
    }
}
