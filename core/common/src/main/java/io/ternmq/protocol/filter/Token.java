package io.ternmq.protocol.filter;

import java.util.Locale;

/**
 * @param text the word or symbol as written; for a string literal, its content
 * @param at the 1-based position of its first character
 */
record Token(Kind kind, String text, int at) {
    enum Kind {
        WORD,
        TEXT,
        NUMBER,
        SYMBOL,
        END
    }

    /** Returns whether this token is the given keyword, ignoring case. */
    boolean isWord(String upperCase) {
        return kind == Kind.WORD && text.toUpperCase(Locale.ROOT).equals(upperCase);
    }

    boolean isSymbol(String symbol) {
        return kind == Kind.SYMBOL && text.equals(symbol);
    }

    String description() {
        String what = kind == Kind.END ? "the end" : kind == Kind.TEXT ? "the text '" + text + "'" : "'" + text + "'";
        return what + " at " + at;
    }
}
