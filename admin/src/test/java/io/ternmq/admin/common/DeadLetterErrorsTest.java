package io.ternmq.admin.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.admin.DeadLetterAdmin.Cause;
import io.ternmq.admin.DeadLetterAdmin.Span;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DeadLetterErrorsTest {
    private final DeadLetterErrors errors = new DeadLetterErrors();

    @Test
    void aFewStatusCodesStayApartAndManyOrderNumbersDoNot() {
        for (int i = 0; i < 30; i++) {
            errors.add(new Cause("order A" + i + " is unknown", "orders", 1));
            errors.add(new Cause("HTTP " + (i < 20 ? 503 : 400), "orders", 1));
        }

        assertThat(errors.causes())
                .containsExactly(
                        new Cause("order * is unknown", "orders", 30),
                        new Cause("HTTP 503", "orders", 20),
                        new Cause("HTTP 400", "orders", 10));
    }

    @Test
    void theConsumersNameIsNoPartOfTheError() {
        assertThat(DeadLetterErrors.error("10.0.0.7@4711#2: java.io.IOException: reset"))
                .isEqualTo("java.io.IOException: reset");
        assertThat(DeadLetterErrors.error("worker-12: no stock")).isEqualTo("no stock");
        assertThat(DeadLetterErrors.error("KeyError: 'a@b: c'")).isEqualTo("KeyError: 'a@b: c'");
        assertThat(DeadLetterErrors.error(null)).isEmpty();
    }

    @Test
    void anEmptyTextSelectsOnlyTheDeadLettersWithoutAnError() {
        assertThat(DeadLetterErrors.containing("")).accepts("").rejects("timeout");
        assertThat(DeadLetterErrors.containing("a*c")).accepts("ac", "xabcx").rejects("ca", "");
    }

    @Test
    void anyErrorsInAnyPartsAreCountedOnceUnderATextThatSelectsThem() {
        for (int seed = 0; seed < 50; seed++) {
            var random = new Random(seed);
            var all = new DeadLetterErrors();
            List<String> texts = new ArrayList<>();
            for (int parts = 0; parts < 4; parts++) {
                var part = new DeadLetterErrors();
                for (int i = random.nextInt(100); i > 0; i--) {
                    var text = new StringBuilder();
                    random.ints(random.nextInt(5), 0, 8).forEach(at -> text.append("ab 017*é".charAt(at)));
                    texts.add(text.toString());
                    part.add(new Cause(text.toString(), "t", 1));
                }
                part.causes().forEach(all::add);
            }

            assertThat(all.causes().stream().mapToLong(Cause::count).sum())
                    .as("seed %d", seed)
                    .isEqualTo(texts.size());
            for (Cause cause : all.causes()) {
                assertThat(texts.stream()
                                .filter(DeadLetterErrors.containing(Objects.requireNonNull(cause.error())))
                                .count())
                        .as("seed %d: %s", seed, cause)
                        .isGreaterThanOrEqualTo(cause.count());
            }
        }
    }

    @Test
    void theRowsAreLimitedAndStillAddUp() {
        IntStream.range(0, 5_000).forEach(i -> errors.add(new Cause("x".repeat(i % 590), "t" + i, 1)));

        assertThat(errors.causes()).hasSize(2 * DeadLetterErrors.ERRORS_MAX + 1);
        assertThat(errors.causes().stream().mapToLong(Cause::count).sum()).isEqualTo(5_000);
    }

    @Test
    void theBoundsOfAnyPlanAreReadBack() {
        var random = new Random(1);
        for (int count = 1; count < 50; count++) {
            List<Span> spans = IntStream.range(0, count)
                    .mapToObj(i -> new Span(0, random.nextLong(1L << 50), random.nextLong(1L << 50), 0))
                    .toList();

            assertThat(DeadLetterTriage.parseBounds(DeadLetterTriage.bounds(spans)))
                    .isEqualTo(spans);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "7", "7-", "-7-1", "7-1.", "a-b", "99999999999999999999-1"})
    void malformedBoundsAreNamed(String text) {
        assertThatThrownBy(() -> DeadLetterTriage.parseBounds(text))
                .hasMessageStartingWith("plan: '" + text + "' (expected:");
    }
}
