package io.ternmq.cli.message;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.async.ByteArrayFeeder;
import com.fasterxml.jackson.core.io.JsonEOFException;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import io.ternmq.InvalidRequestException;
import io.ternmq.protocol.request.ParserMessages;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The standard input of {@code tern pub --json}. That option also selects the output, so the first line decides what
 * the input is: exported messages, as lines, indented or in an array; or else one body on each line.
 */
final class JsonInput implements MessageBodies {
    private static final JsonFactory JSON = JsonFactory.builder()
            .enable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8)
            .build();
    private static final Pattern JSON_START = Pattern.compile("\\s*+(\\[\\s*+$|(\\[\\s*+)?\\{\\s*+(\"|$))");
    private static final Pattern EXPORT_ARRAY = Pattern.compile("(?s)\\s*+\\[\\s*+\\{.*\"offsetId\"");

    private final MessageBodies.Lines lines;
    private @Nullable JsonParser export;
    private byte @Nullable [] readAhead;
    private long lineNumber;
    private long recordLine;

    JsonInput(MessageBodies.Lines lines) {
        this.lines = lines;
    }

    @Override
    public byte @Nullable [] next() throws IOException {
        if (export != null) {
            return nextObject(export);
        }
        boolean isFirst = lineNumber == 0;
        byte[] line = nextLine();
        lineNumber = lines.lineNumber();
        if (line == null || !isFirst || !startsExport(line)) {
            return line;
        }
        export = JSON.createNonBlockingByteArrayParser();
        feed(export, line);
        return nextObject(export);
    }

    private byte @Nullable [] nextLine() throws IOException {
        byte[] line = readAhead == null ? lines.next() : readAhead;
        readAhead = null;
        return line;
    }

    private boolean startsExport(byte[] line) throws IOException {
        String text = new String(line, StandardCharsets.ISO_8859_1);
        if (ExportedMessage.fields(line).isPresent()
                || EXPORT_ARRAY.matcher(text).lookingAt()) {
            return true;
        }
        if (JSON_START.matcher(text).lookingAt()) {
            return !isWholeValue(line);
        }
        // A first record that has lost its start looks like any other text.
        readAhead = lines.isIdle() ? null : lines.next();
        return readAhead != null && ExportedMessage.fields(readAhead).isPresent();
    }

    private static boolean isWholeValue(byte[] line) throws IOException {
        try (JsonParser parser = JSON.createParser(line)) {
            parser.nextToken();
            parser.skipChildren();
            return true;
        } catch (JsonProcessingException malformed) {
            return false;
        }
    }

    private byte @Nullable [] nextObject(JsonParser parser) throws IOException {
        JsonToken token;
        try {
            do {
                token = nextToken(parser);
            } while (token == JsonToken.START_ARRAY || token == JsonToken.END_ARRAY);
        } catch (JsonEOFException end) {
            throw cutOff(lineNumber, "the input ends before the ']' of its array", end);
        } catch (JsonProcessingException malformed) {
            throw noMessage(lineNumber, malformed);
        }
        long firstLine = lineNumber;
        try {
            byte[] object = token == null ? null : copyValue(parser, firstLine);
            recordLine = firstLine;
            return object;
        } catch (JsonProcessingException malformed) {
            // A cut within a token shows as an error at the line's end.
            if (malformed instanceof JsonEOFException
                    || parser.getNonBlockingInputFeeder().needMoreInput()) {
                throw cutOff(firstLine, "the message breaks off at the end of line " + lineNumber, malformed);
            }
            throw noMessage(firstLine, malformed);
        }
    }

    private byte[] copyValue(JsonParser parser, long firstLine) throws IOException {
        var bytes = new ByteArrayOutputStream();
        try (JsonGenerator copy = JSON.createGenerator(bytes)) {
            copy.copyCurrentEvent(parser);
            while (!copy.getOutputContext().inRoot() && nextToken(parser) != null) {
                copy.copyCurrentEvent(parser);
                if (bytes.size() > ExportedMessage.LINE_BYTES_MAX) {
                    throw new InvalidRequestException(
                            "line " + firstLine + ": too long for a message (expected: at most "
                                    + ExportedMessage.LINE_BYTES_MAX + " bytes)");
                }
            }
        }
        return bytes.toByteArray();
    }

    private @Nullable JsonToken nextToken(JsonParser parser) throws IOException {
        JsonToken token = parser.nextToken();
        while (token == JsonToken.NOT_AVAILABLE) {
            if (parser.getNonBlockingInputFeeder().needMoreInput()) {
                byte[] line = nextLine();
                if (line == null) {
                    if (parser.getParsingContext().inRoot()) {
                        return null;
                    }
                    throw new JsonEOFException(parser, null, "Unexpected end of input");
                }
                lineNumber = lines.lineNumber();
                feed(parser, line);
            }
            token = parser.nextToken();
        }
        return token;
    }

    private static void feed(JsonParser parser, byte[] line) throws IOException {
        byte[] terminated = Arrays.copyOf(line, line.length + 1);
        terminated[line.length] = '\n';
        ((ByteArrayFeeder) parser.getNonBlockingInputFeeder()).feedInput(terminated, 0, terminated.length);
    }

    private static InvalidRequestException cutOff(long line, String where, JsonProcessingException cause) {
        return new InvalidRequestException(
                "line " + line + ": " + where + " (expected: complete JSON; was the file cut off?)", cause);
    }

    private static InvalidRequestException noMessage(long line, JsonProcessingException cause) {
        return new InvalidRequestException(
                "line " + line + ": " + ExportedMessage.NO_MESSAGE + ": "
                        + ParserMessages.withoutAdvice(cause.getOriginalMessage()),
                cause);
    }

    @Override
    public boolean isExport() {
        return export != null;
    }

    @Override
    public long lineNumber() {
        return export == null ? lineNumber : recordLine;
    }

    @Override
    public void close() throws IOException {
        lines.close();
    }
}
