package io.ternmq.protocol.filter;

import io.ternmq.protocol.filter.Operand.Condition;
import io.ternmq.protocol.filter.Operand.Decimal;
import io.ternmq.protocol.filter.Operand.Property;
import io.ternmq.protocol.filter.Operand.Text;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/** Builds the condition for a comparison operator, according to the types of its operands. */
final class Comparison {
    private Comparison() {}

    enum Operator {
        EQUAL,
        LESS,
        AT_MOST,
        GREATER,
        AT_LEAST;

        /** Applies the operator to a result of {@link Comparable#compareTo}. */
        boolean holds(int order) {
            return switch (this) {
                case EQUAL -> order == 0;
                case LESS -> order < 0;
                case AT_MOST -> order <= 0;
                case GREATER -> order > 0;
                case AT_LEAST -> order >= 0;
            };
        }

        /** Returns the equivalent operator for swapped operands. */
        Operator mirrored() {
            return switch (this) {
                case EQUAL -> EQUAL;
                case LESS -> GREATER;
                case AT_MOST -> AT_LEAST;
                case GREATER -> LESS;
                case AT_LEAST -> AT_MOST;
            };
        }
    }

    /** Returns the condition, or null if the operand types cannot be compared. */
    static @Nullable Condition of(Operand left, Operator operator, Operand right) {
        if (left instanceof Property property) {
            return ofProperty(property, operator, right);
        }
        if (right instanceof Property property) {
            return ofProperty(property, operator.mirrored(), left);
        }
        if (left instanceof Condition first && right instanceof Condition second) {
            return operator == Operator.EQUAL ? new Logic.Same(first, second) : null;
        }
        if (left instanceof Text first && right instanceof Text second) {
            return operator == Operator.EQUAL ? new Logic.Constant(first.value().equals(second.value())) : null;
        }
        if (left instanceof Decimal first && right instanceof Decimal second) {
            return new Logic.Constant(operator.holds(first.value().compareTo(second.value())));
        }
        return null;
    }

    private static @Nullable Condition ofProperty(Property property, Operator operator, Operand value) {
        if (value instanceof Decimal number) {
            return new WithNumber(property.slot(), operator, number.value());
        }
        if (value instanceof Property other) {
            return operator == Operator.EQUAL
                    ? new SameValue(property.slot(), other.slot())
                    : new WithProperty(property.slot(), operator, other.slot());
        }
        if (operator == Operator.EQUAL && value instanceof Text text) {
            return new EqualsText(property.slot(), text.value().getBytes(StandardCharsets.UTF_8));
        }
        if (operator == Operator.EQUAL && value instanceof Logic.Constant constant) {
            return new IsFlag(property.slot(), constant.holds());
        }
        return null;
    }

    private record WithNumber(int slot, Operator operator, BigDecimal number) implements Condition {
        @Override
        public Truth evaluate(PropertyValues values) {
            if (values.isMissing(slot)) {
                return Truth.UNKNOWN;
            }
            BigDecimal value = values.number(slot);
            return value == null ? Truth.BROKEN : Truth.of(operator.holds(value.compareTo(number)));
        }
    }

    /** @param numbers sorted, because {@link BigDecimal#equals} tells 5 from 5.0 */
    record OneOfNumbers(int slot, SortedSet<BigDecimal> numbers) implements Condition {
        @Override
        public Truth evaluate(PropertyValues values) {
            if (values.isMissing(slot)) {
                return Truth.UNKNOWN;
            }
            BigDecimal value = values.number(slot);
            return value == null ? Truth.BROKEN : Truth.of(numbers.contains(value));
        }
    }

    private record WithProperty(int slot, Operator operator, int otherSlot) implements Condition {
        @Override
        public Truth evaluate(PropertyValues values) {
            if (values.isMissing(slot) || values.isMissing(otherSlot)) {
                return Truth.UNKNOWN;
            }
            BigDecimal value = values.number(slot);
            BigDecimal other = values.number(otherSlot);
            return value == null || other == null ? Truth.BROKEN : Truth.of(operator.holds(value.compareTo(other)));
        }
    }

    /** Two properties are equal if they are the same text or the same number. */
    private record SameValue(int slot, int otherSlot) implements Condition {
        @Override
        public Truth evaluate(PropertyValues values) {
            if (values.isMissing(slot) || values.isMissing(otherSlot)) {
                return Truth.UNKNOWN;
            }
            if (values.areEqual(slot, otherSlot)) {
                return Truth.TRUE;
            }
            BigDecimal value = values.number(slot);
            BigDecimal other = value == null ? null : values.number(otherSlot);
            return Truth.of(value != null && other != null && value.compareTo(other) == 0);
        }
    }

    @SuppressWarnings("ArrayRecordComponent") // never compared or modified
    private record EqualsText(int slot, byte[] text) implements Condition {
        @Override
        public Truth evaluate(PropertyValues values) {
            return values.isMissing(slot) ? Truth.UNKNOWN : Truth.of(values.isText(slot, text));
        }
    }

    /** A property is TRUE if it equals 'true' ignoring case, and FALSE otherwise. */
    private record IsFlag(int slot, boolean flag) implements Condition {
        @Override
        public Truth evaluate(PropertyValues values) {
            return values.isMissing(slot) ? Truth.UNKNOWN : Truth.of(values.isTrueWord(slot) == flag);
        }
    }
}
