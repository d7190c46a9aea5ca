package io.ternmq.protocol.member;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TopicSubscriptionTest {
    @ParameterizedTest
    @ValueSource(strings = {"", "*"})
    void noExpressionAndAStarMeanEverything(String expression) {
        TopicSubscription topicSubscription = TopicSubscription.parse("t", "", expression, 3);

        assertThat(topicSubscription.expression()).isEqualTo("*");
        assertThat(topicSubscription.tags()).isEmpty();
        assertThat(topicSubscription.tagHashes()).isEmpty();
        assertThat(topicSubscription.isByTag()).isTrue();
    }

    @Test
    void tagsStandBetweenBarsWithAnySpaceAround() {
        TopicSubscription topicSubscription = TopicSubscription.parse("t", "TAG", " red||blue || || green", 3);

        assertThat(topicSubscription.tags()).containsExactly("blue", "green", "red");
        assertThat(topicSubscription.tagHashes())
                .isSorted()
                .contains("red".hashCode(), "blue".hashCode(), "green".hashCode())
                .hasSize(3);
    }

    @Test
    void anExpressionThatIsTooLongIsRefusedAndNotKept() {
        String tags = "t".repeat(TopicSubscription.EXPRESSION_CHARS_MAX);
        assertThat(TopicSubscription.parse("t", "TAG", tags, 3).problem()).isNull();

        TopicSubscription tooLong = TopicSubscription.parse("t", "TAG", tags + 't', 3);
        assertThat(tooLong.problem()).contains("16385 characters", "at most 16384");
        assertThat(tooLong.expression()).isEmpty();
    }

    @Test
    void anExpressionBecomesAFilterAndIsKeptAsItWasWritten() {
        TopicSubscription topicSubscription = TopicSubscription.parse("t", "SQL92", "a > 1", 3);

        assertThat(topicSubscription.isByTag()).isFalse();
        assertThat(topicSubscription.expression()).isEqualTo("a > 1");
        assertThat(topicSubscription.tags()).isEmpty();
        assertThat(topicSubscription.filter()).isNotNull();
        assertThat(topicSubscription.problem()).isNull();
    }

    @Test
    void invalidFilterIsKeptWithItsError() {
        TopicSubscription bad = TopicSubscription.parse("t", "SQL92", "a >", 3);
        TopicSubscription strange = TopicSubscription.parse("t", "XPATH", "a", 3);

        assertThat(bad.filter()).isNull();
        assertThat(bad.problem()).contains("the end at 4");
        assertThat(strange.filter()).isNull();
        assertThat(strange.problem()).contains("XPATH", "TAG or SQL92");
    }
}
