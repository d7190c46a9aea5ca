package io.ternmq.protocol.filter;

import io.ternmq.protocol.filter.Operand.Condition;

final class Logic {
    private Logic() {}

    record And(Condition left, Condition right) implements Condition {
        @Override
        public Truth evaluate(PropertyValues values) {
            Truth first = left.evaluate(values);
            if (first == Truth.FALSE || first == Truth.BROKEN) {
                return first;
            }
            Truth second = right.evaluate(values);
            return second == Truth.TRUE ? first : second;
        }
    }

    record Or(Condition left, Condition right) implements Condition {
        @Override
        public Truth evaluate(PropertyValues values) {
            Truth first = left.evaluate(values);
            if (first == Truth.TRUE || first == Truth.BROKEN) {
                return first;
            }
            Truth second = right.evaluate(values);
            return second == Truth.FALSE ? first : second;
        }
    }

    record Not(Condition condition) implements Condition {
        @Override
        public Truth evaluate(PropertyValues values) {
            return condition.evaluate(values).negated();
        }
    }

    /** TRUE, FALSE or a constant expression. */
    record Constant(boolean holds) implements Condition {
        @Override
        public Truth evaluate(PropertyValues values) {
            return Truth.of(holds);
        }

        @Override
        public String description() {
            return holds ? "TRUE" : "FALSE";
        }
    }

    /** True if both conditions have the same value. */
    record Same(Condition left, Condition right) implements Condition {
        @Override
        public Truth evaluate(PropertyValues values) {
            Truth first = left.evaluate(values);
            if (first == Truth.BROKEN || first == Truth.UNKNOWN) {
                return first;
            }
            Truth second = right.evaluate(values);
            return second == Truth.BROKEN || second == Truth.UNKNOWN ? second : Truth.of(first == second);
        }
    }

    record Missing(Operand.Property property) implements Condition {
        @Override
        public Truth evaluate(PropertyValues values) {
            return Truth.of(values.isMissing(property.slot()));
        }
    }

    /** True if the condition is neither true nor false. */
    record Unknown(Condition condition) implements Condition {
        @Override
        public Truth evaluate(PropertyValues values) {
            Truth truth = condition.evaluate(values);
            return truth == Truth.BROKEN ? truth : Truth.of(truth == Truth.UNKNOWN);
        }
    }

    /** A property used as a condition. Properties are strings, so it is never true. */
    record Bare(Operand.Property property) implements Condition {
        @Override
        public Truth evaluate(PropertyValues values) {
            return values.isMissing(property.slot()) ? Truth.UNKNOWN : Truth.FALSE;
        }
    }
}
