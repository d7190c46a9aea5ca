package io.ternmq.protocol.filter;

import java.math.BigDecimal;

sealed interface Operand {
    /** Describes the operand for error messages. */
    String description();

    /** A message property. The slot is the index of its value in {@link PropertyValues}. */
    record Property(String name, int slot) implements Operand {
        @Override
        public String description() {
            return "the property " + name;
        }
    }

    record Text(String value) implements Operand {
        @Override
        public String description() {
            return "the text '" + value + "'";
        }
    }

    record Decimal(BigDecimal value) implements Operand {
        @Override
        public String description() {
            return "the number " + value;
        }
    }

    record NullLiteral() implements Operand {
        @Override
        public String description() {
            return "NULL";
        }
    }

    /** A predicate on a message. Immutable, so any thread may evaluate it with its own values. */
    non-sealed interface Condition extends Operand {
        Truth evaluate(PropertyValues values);

        @Override
        default String description() {
            return "a condition";
        }
    }
}
