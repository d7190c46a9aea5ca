package io.ternmq.protocol.filter;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class JsonFieldTest {
    private static final byte[] ORDER = """
            {"note": {"id": 7}, "id": 42, "paid": true, "gift": null, "customer": {"name": "Zo\\u00eb = 1", "id": "c1"},
             "items": [{"sku": "a"}, {"sku": "b", "tags": ["new", "red"]}], "price": 10.50, "total": 100.0, "code": "1.0"}""".getBytes(UTF_8);

    @ParameterizedTest
    @CsvSource({
        "id=42, true",
        "id = \"42\", true",
        "id=4, false",
        "id=7, false",
        "id=c1, false",
        "customer.id=c1, true",
        "customer.name=Zoë = 1, true",
        "customer=c1, false",
        "paid=true, true",
        "gift=null, true",
        "items.sku=b, true",
        "items.tags=red, true",
        "sku=a, false",
        "$.customer.id=c1, true",
        "price=10.5, true",
        "price=10.500, true",
        "price=10, false",
        "total=100, true",
        "total=1, false",
        "id=42.0, true",
        "code=1.0, true",
        "code=1, false",
        "id.x=42, false"
    })
    void matchesOnlyTheValueAtItsPath(String condition, boolean isMatch) {
        JsonField field = JsonField.parse(condition);
        assertThat(field.matches(ORDER)).isEqualTo(isMatch);
        if (isMatch && field.plainText() != null) {
            assertThat(new String(ORDER, UTF_8)).contains(field.plainText());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"items[1].sku=b", "items[*].sku=b", "items.tags[]=red"})
    void rejectsAnArrayIndex(String condition) {
        assertThatThrownBy(() -> JsonField.parse(condition)).hasMessageContainingAll(condition, "without brackets");
    }

    @ParameterizedTest
    @ValueSource(strings = {"id", "=42", "a..b=1", ""})
    void rejectsAConditionWithoutAPath(String condition) {
        assertThatThrownBy(() -> JsonField.parse(condition)).hasMessageContaining("expected: PATH=VALUE");
    }

    @Test
    void aBrokenOrDeepBodyDoesNotMatch() {
        JsonField absent = JsonField.parse("items.tags=green");
        var random = new Random(1);
        for (int i = 0; i < 5_000; i++) {
            byte[] body = Arrays.copyOf(ORDER, 1 + random.nextInt(ORDER.length));
            body[random.nextInt(body.length)] = (byte) random.nextInt();
            assertThat(absent.matches(body)).isFalse();
        }
        assertThat(absent.matches("[".repeat(1_000_000).getBytes(UTF_8))).isFalse();
    }
}
