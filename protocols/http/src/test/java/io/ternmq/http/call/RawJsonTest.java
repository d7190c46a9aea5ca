package io.ternmq.http.call;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.ternmq.http.call.BodyText.Encoding;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RawJsonTest {
    private static final int CASES = 2_000;
    private static final List<String> SCALARS = List.of(
            "0",
            "-0",
            "10.10",
            "12345678.90",
            "1E400",
            "1.0e-7",
            "123456789012345678901234567890",
            "true",
            "false",
            "null");
    private static final List<String> STRING_PARTS = List.of(
            "a",
            " ",
            "é",
            "消息",
            "😀",
            "\\\"",
            "\\\\",
            "\\/",
            "\\n",
            "\\t",
            "\\b",
            "\\f",
            "\\r",
            "\\u00e9",
            "\\u0000",
            "\\ud83d\\uDE00",
            "}",
            "]",
            ",");
    private static final List<String> SPACES = List.of("", "", " ", "\n", "\r\n\t");

    private final Random random = new Random(31);

    record Envelope(String before, RawJson body, Map<String, String> after) {}

    @Test
    void anyValueIsStoredReturnedAndMergedByteForByte() throws IOException {
        for (int i = 0; i < CASES; i++) {
            String value = value(3);
            byte[] stored = BodyText.bytes(envelope(value).body(), Encoding.JSON);
            assertThat(stored).asString(UTF_8).isEqualTo(value);
            byte[] returned =
                    Json.bytes(Map.of("body", BodyText.of(stored, Encoding.JSON).value()));
            assertThat(returned).asString(UTF_8).isEqualTo("{\"body\":" + value + "}");
        }
    }

    @Test
    void stringsAreUnescapedAsJacksonDoesIt() throws IOException {
        ObjectMapper jackson = new ObjectMapper();
        for (int i = 0; i < CASES; i++) {
            String value = string();
            assertThat(BodyText.bytes(envelope(value).body(), null))
                    .asString(UTF_8)
                    .isEqualTo(jackson.readValue(value, String.class));
        }
    }

    @Test
    void damagedDocumentsAreReadOrRejectedButNeverFail() {
        int rejected = 0;
        for (int i = 0; i < CASES; i++) {
            byte[] document = ("{\"body\":" + value(2) + "}").getBytes(UTF_8);
            document[random.nextInt(document.length)] = (byte) "\"\\{}u,\0\377".charAt(random.nextInt(8));
            try {
                assertThat(BodyText.bytes(
                                Json.read(document, Envelope.class, _ -> {}).body(), null))
                        .hasSizeLessThan(document.length);
            } catch (ProblemException wrong) {
                assertThat(wrong.problem().status()).isEqualTo(400);
                rejected++;
            }
        }
        assertThat(rejected).isGreaterThan(CASES / 2);
    }

    @Test
    void halfASurrogatePairIsRejectedInsteadOfReplaced() {
        assertThatThrownBy(() -> BodyText.bytes(envelope("\"\\ud83d\"").body(), null))
                .hasMessageContaining("unpaired surrogate d83d");
    }

    @Test
    void byteOrderMarksAreUnderstood() {
        String document = "{\"body\": [1.10]}";
        for (byte[] bytes : List.of(("\ufeff" + document).getBytes(UTF_8), document.getBytes(UTF_16))) {
            assertThat(Json.read(bytes, Envelope.class, _ -> {}).body()).hasToString("[1.10]");
        }
    }

    @Test
    void boundValuesAreChargedAndTheBodyIsNot() {
        String members = IntStream.range(0, 10_000)
                .mapToObj(i -> "\"" + i + "\":\"x\"")
                .collect(Collectors.joining(",", "{", "}"));
        AtomicLong charged = new AtomicLong();
        Json.read(("{\"body\":" + members + "}").getBytes(UTF_8), Envelope.class, charged::addAndGet);
        assertThat(charged).hasValue(0);
        Json.read(("{\"after\":" + members + "}").getBytes(UTF_8), Envelope.class, charged::addAndGet);
        assertThat(charged).hasValueGreaterThan(1_500_000);
    }

    private Envelope envelope(String value) {
        String end = random.nextBoolean() ? "}" : ",\"after\":{}}";
        String document = "{\"before\":" + string() + ",\"body\":" + any(SPACES) + value + any(SPACES) + end;
        return Json.read(document.getBytes(UTF_8), Envelope.class, _ -> {});
    }

    private String value(int depth) {
        int kind = random.nextInt(depth == 0 ? 2 : 4);
        if (kind < 2) {
            return kind == 0 ? any(SCALARS) : string();
        }
        boolean isObject = kind == 2;
        return IntStream.range(0, random.nextInt(4))
                .mapToObj(i -> any(SPACES) + (isObject ? string() + ":" : "") + value(depth - 1) + any(SPACES))
                .collect(Collectors.joining(",", isObject ? "{" : "[", isObject ? "}" : "]"));
    }

    private String string() {
        return IntStream.range(0, random.nextInt(6))
                .mapToObj(i -> any(STRING_PARTS))
                .collect(Collectors.joining("", "\"", "\""));
    }

    private String any(List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
