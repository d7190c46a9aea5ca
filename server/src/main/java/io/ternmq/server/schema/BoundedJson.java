package io.ternmq.server.schema;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;

/**
 * The JSON of one record. It limits the time, memory and stack that a record can take: a few bytes can stand for a
 * billion empty elements, or for endless nesting. Not thread-safe.
 */
final class BoundedJson {
    static final int CHARS_MAX = 2 * 1024 * 1024;
    static final int VALUES_MAX = 200_000;
    static final int DEPTH_MAX = 64;

    private static final JsonFactory JSON = new JsonFactory();

    private final StringBuilder text = new StringBuilder();
    private final JsonGenerator generator;
    private int valueCount;

    /** The record exceeds a limit. */
    static final class TooLargeException extends IOException {
        private static final long serialVersionUID = 1L;

        TooLargeException(String excess) {
            super("the record has " + excess);
        }
    }

    BoundedJson() {
        var bounded = new Writer() {
            @Override
            public void write(char[] chars, int offset, int length) throws TooLargeException {
                if (text.length() + length > CHARS_MAX) {
                    throw new TooLargeException("over " + CHARS_MAX + " characters as JSON");
                }
                text.append(chars, offset, length);
            }

            @Override
            public void flush() {}

            @Override
            public void close() {}
        };
        try {
            this.generator = JSON.createGenerator(bounded);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    JsonGenerator generator() {
        return generator;
    }

    /** Must be called for every value that is read or written. */
    void count() throws TooLargeException {
        if (++valueCount > VALUES_MAX) {
            throw new TooLargeException("over " + VALUES_MAX + " values");
        }
        if (generator.getOutputContext().getNestingDepth() > DEPTH_MAX) {
            throw new TooLargeException("over " + DEPTH_MAX + " levels of nesting");
        }
    }

    /** Returns the work so far. A value that was read counts even if it was not written. */
    int cost() {
        return text.length() + valueCount;
    }

    String finish() throws IOException {
        generator.close();
        return text.toString();
    }
}
