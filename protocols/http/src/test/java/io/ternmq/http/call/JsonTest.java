package io.ternmq.http.call;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class JsonTest {
    /** @param name of it */
    record Thing(String name) {}

    @Test
    void aBodyInAnotherEncodingIsCalledThat() {
        byte[] latin = "{\"name\": \"café\"}".getBytes(StandardCharsets.ISO_8859_1);
        assertThatThrownBy(() -> Json.read(latin, Thing.class))
                .isInstanceOf(ProblemException.class)
                .hasMessageStartingWith("body: invalid JSON")
                .hasMessageEndingWith("(expected: a JSON document in UTF-8)");
    }
}
