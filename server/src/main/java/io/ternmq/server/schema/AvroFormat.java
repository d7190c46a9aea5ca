package io.ternmq.server.schema;

import com.fasterxml.jackson.core.JsonGenerator;
import io.ternmq.admin.DecodedRecord;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.apache.avro.LogicalType;
import org.apache.avro.LogicalTypes;
import org.apache.avro.NameValidator;
import org.apache.avro.Schema;
import org.apache.avro.io.BinaryDecoder;
import org.apache.avro.io.DecoderFactory;
import org.jspecify.annotations.Nullable;

/**
 * Converts Avro to JSON value by value. Avro's own datum reader would build the whole record in memory, with sizes that
 * the record dictates, and would load the classes that a schema names. A union is written as its plain value, so that a
 * search need not name the branch.
 */
record AvroFormat(Schema schema) implements RecordFormat {
    /** Printing a decimal takes more than linear time, so a longer one is shown as bytes. */
    private static final int DECIMAL_BYTES_MAX = 64;

    private static final int DECIMAL_SCALE_MAX = 200;

    /** @param texts each schema follows those that it refers to */
    static AvroFormat parse(List<SchemaText> texts) {
        Schema.Parser parser = new Schema.Parser(NameValidator.NO_VALIDATION).setValidateDefaults(false);
        texts.subList(0, texts.size() - 1).forEach(referenced -> parser.parse(referenced.text()));
        return new AvroFormat(parser.parse(texts.get(texts.size() - 1).text()));
    }

    @Override
    public DecodedRecord.SchemaFormat format() {
        return DecodedRecord.SchemaFormat.AVRO;
    }

    @Override
    public Set<String> recordNames() {
        return Set.of(schema.getFullName());
    }

    @Override
    public void write(byte[] record, BoundedJson out) throws IOException {
        int start = DecodedRecord.HEADER_BYTES;
        if (schema.getType() == Schema.Type.BYTES) { // serializers omit the length if this is the whole schema
            writeBytes(schema, Arrays.copyOfRange(record, start, record.length), out.generator());
            return;
        }
        BinaryDecoder in = DecoderFactory.get().binaryDecoder(record, start, record.length - start, null);
        write(schema, in, out);
        if (!in.isEnd()) {
            throw new IOException("more data follows its end");
        }
    }

    private static void write(Schema type, BinaryDecoder in, BoundedJson out) throws IOException {
        out.count();
        JsonGenerator json = out.generator();
        switch (type.getType()) {
            case RECORD -> {
                json.writeStartObject();
                for (Schema.Field field : type.getFields()) {
                    json.writeFieldName(field.name());
                    write(field.schema(), in, out);
                }
                json.writeEndObject();
            }
            case ARRAY -> {
                json.writeStartArray();
                for (long left = in.readArrayStart(); left > 0; left = left == 1 ? in.arrayNext() : left - 1) {
                    write(type.getElementType(), in, out);
                }
                json.writeEndArray();
            }
            case MAP -> {
                json.writeStartObject();
                for (long left = in.readMapStart(); left > 0; left = left == 1 ? in.mapNext() : left - 1) {
                    json.writeFieldName(readText(in));
                    write(type.getValueType(), in, out);
                }
                json.writeEndObject();
            }
            case UNION -> write(choose("union branch", type.getTypes(), in.readIndex()), in, out);
            case ENUM -> json.writeString(choose("enum symbol", type.getEnumSymbols(), in.readEnum()));
            case STRING -> json.writeString(readText(in));
            case BYTES -> writeBytes(type, read(in, in.readLong()), json);
            case FIXED -> writeBytes(type, read(in, type.getFixedSize()), json);
            case INT -> writeInteger(type, in.readInt(), json);
            case LONG -> writeInteger(type, in.readLong(), json);
            case FLOAT -> json.writeNumber(in.readFloat());
            case DOUBLE -> json.writeNumber(in.readDouble());
            case BOOLEAN -> json.writeBoolean(in.readBoolean());
            case NULL -> json.writeNull();
        }
    }

    private static <T> T choose(String what, List<T> choices, int index) throws IOException {
        if (index < 0 || index >= choices.size()) {
            throw new IOException(what + ": " + index + " (expected: 0.." + (choices.size() - 1) + ")");
        }
        return choices.get(index);
    }

    private static String readText(BinaryDecoder in) throws IOException {
        return new String(read(in, in.readLong()), StandardCharsets.UTF_8);
    }

    private static byte[] read(BinaryDecoder in, long length) throws IOException {
        int left = in.inputStream().available();
        if (length < 0 || length > left) {
            throw new IOException("length: " + length + " (expected: 0.." + left + ")");
        }
        byte[] bytes = new byte[(int) length];
        in.readFixed(bytes);
        return bytes;
    }

    private static void writeBytes(Schema type, byte[] bytes, JsonGenerator json) throws IOException {
        LogicalType logical = type.getLogicalType();
        if (logical instanceof LogicalTypes.Decimal decimal
                && decimal.getScale() <= DECIMAL_SCALE_MAX
                && bytes.length > 0
                && bytes.length <= DECIMAL_BYTES_MAX) {
            json.writeNumber(new BigDecimal(new BigInteger(bytes), decimal.getScale()).toPlainString());
        } else if (logical != null && logical.getName().equals("uuid") && bytes.length == 2 * Long.BYTES) {
            ByteBuffer halves = ByteBuffer.wrap(bytes);
            json.writeString(new UUID(halves.getLong(0), halves.getLong(Long.BYTES)).toString());
        } else {
            json.writeBinary(bytes);
        }
    }

    private static void writeInteger(Schema type, long value, JsonGenerator json) throws IOException {
        Object time = type.getLogicalType() == null
                ? null
                : time(type.getLogicalType().getName(), value);
        if (time == null) {
            json.writeNumber(value);
        } else {
            json.writeString(time.toString());
        }
    }

    /** Returns null if the logical type is no time, or the value is out of its range. */
    private static @Nullable Object time(String logicalType, long value) {
        ChronoUnit unit = logicalType.endsWith("-millis")
                ? ChronoUnit.MILLIS
                : logicalType.endsWith("-micros") ? ChronoUnit.MICROS : ChronoUnit.NANOS;
        try {
            if (logicalType.equals("date")) {
                return LocalDate.ofEpochDay(value);
            } else if (logicalType.startsWith("time-")) {
                return LocalTime.ofNanoOfDay(
                        Math.multiplyExact(value, unit.getDuration().toNanos()));
            } else if (logicalType.startsWith("timestamp-")) {
                return Instant.EPOCH.plus(value, unit);
            } else if (logicalType.startsWith("local-timestamp-")) {
                return LocalDateTime.ofInstant(Instant.EPOCH.plus(value, unit), ZoneOffset.UTC);
            }
            return null;
        } catch (DateTimeException | ArithmeticException outOfRange) {
            return null;
        }
    }
}
