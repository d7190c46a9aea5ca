package io.ternmq.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class NameEscapingTest {
    @ParameterizedTest
    @CsvSource({
        "orders, orders",
        "order.created, order%2Ecreated",
        "a:b@c+d#, a%3Ab%40c%2Bd%23",
        "订单.é😀, %E8%AE%A2%E5%8D%95%2E%C3%A9%F0%9F%98%80",
        "%DLQ%a.b, %DLQ%a%2Eb",
        "%DLQ%.b, %DLQ%%2Eb",
        "order.*, order%2E*"
    })
    void convertsBothWays(String name, String stored) {
        assertThat(NameEscaping.escape(name)).isEqualTo(stored);
        assertThat(NameEscaping.unescape(stored)).isEqualTo(name);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "100%",
                "a%2eb",
                "a%41",
                "a%20b",
                "a%2Fb",
                "a%252Eb",
                "%DLQ%40k",
                "%RETRY%2E",
                "%2E",
                "%2E%2E",
                "%E8%AE",
                "%C0%AE",
                "%ED%A0%80",
                "%E2%80%AE",
                "%0A"
            })
    void otherPercentSignsStay(String stored) {
        assertThat(NameEscaping.unescape(stored)).isEqualTo(stored);
        assertThat(NameEscaping.escape(stored)).isEqualTo(stored);
    }

    @Test
    void everyStoredNameIsReachedByTheNameThatIsShownForIt() {
        List<String> parts = List.of("%", "2E", "a", "E8", "AE", "A2", "C3", "25", "%DLQ%", ".", "订", "é", "+", "😀");
        Random random = new Random(33);
        for (int i = 0; i < 20_000; i++) {
            String name = random.ints(1 + random.nextInt(8), 0, parts.size())
                    .mapToObj(parts::get)
                    .collect(Collectors.joining());
            String stored = NameEscaping.escape(name);
            String shown = NameEscaping.unescape(stored);
            assertThat(NameEscaping.problem("topic", stored, 127)).as(name).isNull();
            assertThat(NameEscaping.escape(shown)).as(name).isEqualTo(stored);
            assertThat(NameEscaping.escape(stored)).isEqualTo(stored);
            assertThat(NameEscaping.unescape(shown)).isEqualTo(shown);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"a. b", "a/b", "a*", "a\n", "a\u00a0b", "a\u202eb", "a\ud800"})
    void anInvalidNameIsReportedAsItWasWritten(String name) {
        assertThat(NameEscaping.problem("topic", NameEscaping.escape(name), 127))
                .isEqualTo("topic: '" + name + "' (expected: letters, digits and %|-_.:@#+ only)");
    }

    @Test
    void aNameThatBeginsWithAnEscapeIsNotReserved() {
        assertThat(List.of("%DLQ%a", "%RETRY%%2Ea", "%REPLY%")).allMatch(NameEscaping::isReserved);
        assertThat(List.of("a%", "%E8%AE%A2", "%40a")).noneMatch(NameEscaping::isReserved);
    }

    @Test
    void everyGroupIsReachedByItsShownNameWhichHasOnlyVisibleCharacters() {
        List<String> parts = List.of("a", "2F", "/", " ", ".", "\n", "\u202e", "\"", "\\", "*", "$", "订", "😀");
        Random random = new Random(64);
        for (int i = 0; i < 5_000; i++) {
            String name = random.ints(1 + random.nextInt(6), 0, parts.size())
                    .mapToObj(parts::get)
                    .collect(Collectors.joining());
            String stored = NameEscaping.escapeGroup(name);
            String shown = NameEscaping.unescapeGroup(stored);

            assertThat(NameEscaping.problem("group", stored, 127)).isNull();
            assertThat(NameEscaping.groupId(stored)).isEqualTo(name);
            assertThat(shown).doesNotContain("\n", "\u202e").isEqualTo(shown.strip());
            assertThat(NameEscaping.escapeGroup(shown)).isEqualTo(stored);
            assertThat(NameEscaping.unescape("%DLQ%" + stored)).isEqualTo("%DLQ%" + shown);
            assertThat(NameEscaping.escape("%DLQ%" + shown)).isEqualTo("%DLQ%" + stored);
        }
    }

    @Test
    void aStarInANameNeverBecomesAWildcard() {
        assertThat(NameConversion.TO_STORED.pattern(Grant.Kind.GROUP, "team/*")).isEqualTo("team%2F*");
        assertThat(NameConversion.TO_STORED.pattern(Grant.Kind.TOPIC, "%DLQ%team/*"))
                .isEqualTo("%DLQ%team%2F*");
        assertThat(NameConversion.TO_SHOWN.pattern(Grant.Kind.GROUP, "team%2F%2A"))
                .isEqualTo("team/%2A");
    }

    @Test
    void problemsExplainTheStoredForm() {
        assertThat(NameEscaping.problem("group", "a.b", 9)).contains("the escaped form 'a%2Eb'");
        assertThat(NameEscaping.problem("group", NameEscaping.escape("订单"), 9)).contains("18 char", "counts as 3");
    }

    @Test
    void keysKeepTheirSpacesAndTheirPercentSigns() {
        List<String> keys = List.of("order 42", " a  b ", "a%20b", "x");
        assertThat(MessageKeys.split(MessageKeys.join(keys))).isEqualTo(keys);
        assertThat(MessageKeys.join(List.of("a%20b", "x"))).isEqualTo("a%20b x");
        assertThat(MessageKeys.split(" a  b ")).containsExactly("a", "b");
        assertThat(keys).allMatch(MessageKeys::isValid);
        assertThat(List.of("", " ", "a\tb", "a\u2002b")).noneMatch(MessageKeys::isValid);
    }

    @Test
    void everyTopicAndGroupInARecordIsMarkedAsAName() {
        Set<Class<?>> records = new HashSet<>();
        for (AdminOperation operation : AdminOperation.all()) {
            collect(operation.method().getGenericReturnType(), records);
            Stream.of(operation.method().getGenericParameterTypes()).forEach(type -> collect(type, records));
        }
        List<String> unmarked = new ArrayList<>();
        for (Class<?> type : records) {
            for (RecordComponent component : type.getRecordComponents()) {
                if (component.getType() == String.class
                        && component.getName().matches("group|topic|.*Topic")
                        && (!component.isAnnotationPresent(Name.class)
                                || component.getName().equals("group")
                                        != (component.getAnnotation(Name.class).value() == Name.Of.GROUP))) {
                    unmarked.add(type.getName() + "." + component.getName());
                }
            }
        }
        assertThat(records).contains(GroupView.TopicProgress.class);
        assertThat(unmarked)
                .as("only an MQTT topic name, which is never escaped")
                .containsExactly(MqttAdmin.RetainedMessage.class.getName() + ".topic");
    }

    private static void collect(Type type, Set<Class<?>> records) {
        if (type instanceof ParameterizedType generic) {
            Stream.of(generic.getActualTypeArguments()).forEach(argument -> collect(argument, records));
        } else if (type instanceof Class<?> plain && plain.isRecord() && records.add(plain)) {
            Stream.of(plain.getRecordComponents()).forEach(component -> collect(component.getGenericType(), records));
        }
    }
}
