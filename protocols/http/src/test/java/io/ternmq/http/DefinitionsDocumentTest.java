package io.ternmq.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.http.api.DefinitionDocument;
import io.ternmq.http.call.Json;
import org.junit.jupiter.api.Test;

class DefinitionsDocumentTest {
    @Test
    void aRepeatedKeyIsRejected() {
        byte[] json = """
                {"topics": [{"name": "orders", "attributes": {"retention.time": "30d", "retention.time": "1d"}}]}
                """.getBytes(UTF_8);

        assertThatThrownBy(() -> Json.read(json, DefinitionDocument.class))
                .hasMessageContaining("retention.time: repeated in line 1");
    }
}
