package io.ternmq.broker.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.broker.legacy.RedrivenLettersText;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RedriveMarksTest {

    @Test
    void consecutiveRedrivesAdvanceTheFloorAndKeepOnlyTheLastMark() {
        RedriveMarks marks = parse("4|3:300|");
        marks.markRedriven(4, 400);
        marks.markRedriven(5, 500);
        assertThat(marks.floor()).isEqualTo(6);
        assertThat(marks.stored()).isEqualTo(parse("6|5:500|").stored());
        assertThat(marks.isRedriven(5, 500)).isTrue();
        assertThat(marks.isRedriven(6, 600)).isFalse();
    }

    @Test
    void chosenOnesAreMarkedAndPassedOver() {
        RedriveMarks marks = parse("");
        marks.markRedriven(2, 200);
        marks.markRedriven(7, 700);
        assertThat(marks.stored()).isEqualTo(parse("0||2:200,7:700").stored());
        marks.markRedriven(0, 0);
        marks.markRedriven(1, 100);
        assertThat(marks.floor()).isEqualTo(2);
        assertThat(marks.isRedriven(2, 200)).isTrue();
        marks.markRedriven(2, 200);
        assertThat(marks.stored()).isEqualTo(parse("3|2:200|7:700").stored());
    }

    @Test
    void parsingDropsMarksBelowTheFloor() {
        RedriveMarks marks = parse("3|1:100|2:200,7:700");
        assertThat(marks.stored()).isEqualTo(parse("3|1:100|7:700").stored());
        assertThat(marks.aheadCount()).isEqualTo(1);
        assertThat(marks.isRedriven(7, 700)).isTrue();
        assertThat(marks.fenceOffset()).isEqualTo(1);
        assertThat(marks.fencePosition()).isEqualTo(100);
    }

    @Test
    void marksThatOutlivedTheirMessagesMarkNothing() {
        RedriveMarks marks = parse("3|2:200|7:700");
        assertThat(marks.isRedriven(7, 900_000)).isFalse();
        marks.resetFloor();
        assertThat(marks.isRedriven(2, 200)).isFalse();
        assertThat(marks.isRedriven(7, 700)).isTrue();
        assertThat(marks.floor()).isZero();
        assertThat(marks.aheadCount()).isOne();
    }

    @Test
    void advancingTheFloorDropsOlderMarks() {
        RedriveMarks marks = parse("0||2:200,7:700");
        marks.advanceFloor(5);
        assertThat(marks.stored()).isEqualTo(parse("5||7:700").stored());
        marks.advanceFloor(3);
        assertThat(marks.floor()).isEqualTo(5);
    }

    @Test
    void marksAboveTheFloorAreLimited() {
        RedriveMarks marks = parse("");
        for (int offset = 1; offset <= RedriveMarks.AHEAD_MAX; offset++) {
            assertThat(marks.hasCapacity()).isTrue();
            marks.markRedriven(offset, offset);
        }
        assertThat(marks.hasCapacity()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"7", "7|6|", "7||:7", "7||a:b", "7||7:700,", "x||", "1||2:2|"})
    void rejectsMalformedMarks(String text) {
        assertThatThrownBy(() -> parse(text)).hasMessageContaining("'" + text + "' (expected: ");
    }

    private static RedriveMarks parse(String text) {
        return new RedriveMarks(new RedrivenLettersText().parse(List.of(), text));
    }
}
