package io.ternmq.protocol.filter;

import io.ternmq.protocol.filter.Operand.Condition;
import java.util.Set;

final class TextTest {
    private TextTest() {}

    enum Place {
        ANYWHERE,
        BEGIN,
        END
    }

    /** The IN predicate. */
    record OneOf(int slot, Set<String> texts) implements Condition {
        OneOf {
            texts = Set.copyOf(texts);
        }

        @Override
        public Truth evaluate(PropertyValues values) {
            return values.isMissing(slot) ? Truth.UNKNOWN : Truth.of(texts.contains(values.text(slot)));
        }
    }

    /**
     * CONTAINS, STARTSWITH or ENDSWITH, negated if {@code wanted} is false. As in RocketMQ, a missing property or an
     * empty pattern gives false even when negated.
     */
    record Has(int slot, Place place, TextSearch search, boolean wanted) implements Condition {
        @Override
        public Truth evaluate(PropertyValues values) {
            return Truth.of(!search.isEmpty() && !values.isMissing(slot) && values.has(slot, place, search) == wanted);
        }
    }

    /** Evaluates {@link Has} on a string literal. */
    static Condition ofConstant(String text, Place place, String part, boolean wanted) {
        boolean has = switch (place) {
            case ANYWHERE -> text.contains(part);
            case BEGIN -> text.startsWith(part);
            case END -> text.endsWith(part);
        };
        return new Logic.Constant(!part.isEmpty() && has == wanted);
    }
}
