package io.ternmq.cli.text;

import java.util.Optional;

/** Parses and describes the values of a setting. */
public interface ValueType<T> {

    /** Parses a trimmed value. Returns empty if it does not meet the {@linkplain #expectation() expectation}. */
    Optional<T> parse(String text);

    /** Describes the valid values (kind, unit and range). Error messages show this text after "expected: ". */
    String expectation();

    /** Returns extra help for a rejected value, such as the accepted units; empty if there is none. */
    default String hint(String rejected) {
        return "";
    }

    /** Returns a valid text in a notation that every version reads, for storing it. */
    default String portable(String text) {
        return text;
    }
}
