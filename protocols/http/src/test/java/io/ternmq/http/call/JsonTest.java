package io.ternmq.http.call;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JsonTest {
    /** @param name of it */
    record Thing(String name) {}

    @Test
    void aBodyInAnotherEncodingIsCalledThat() {
        byte[] latin = "{\"name\": \"café\"}".getBytes(StandardCharsets.ISO_8859_1);
        assertThatThrownBy(() -> Json.read(latin, Thing.class, _ -> {}))
                .isInstanceOf(ProblemException.class)
                .hasMessageStartingWith("body: invalid JSON")
                .hasMessageEndingWith("(expected: a JSON document in UTF-8)");
    }

    @ParameterizedTest
    @ValueSource(strings = {"{\"name\": NaN}", "{\"name\": +1}", "// why\n{}", "{\"name\": \"a\"", "{\"name\": \"a\"]"})
    void anErrorDoesNotNameTheParsersFeatures(String body) {
        assertThatThrownBy(() -> Json.read(body.getBytes(StandardCharsets.UTF_8), Thing.class, _ -> {}))
                .hasMessageContaining("invalid JSON in line 1")
                .hasMessageNotContaining("Feature");
    }
}
