package io.ternmq.server.schema;

import com.fasterxml.jackson.core.JsonGenerator;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.math.BigInteger;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Converts a Protobuf message to JSON, one level at a time. The library's {@code DynamicMessage} would first build the
 * whole message, whose size in memory has no useful bound. Fields keep the names that they have in the schema, and
 * default values are written too, so that a search finds them. Not thread-safe.
 */
final class ProtobufJson {
    private final BoundedJson out;
    private final JsonGenerator json;

    ProtobufJson(BoundedJson out) {
        this.out = out;
        this.json = out.generator();
    }

    /** @param parts a message that occurs several times in one field is the merge of its occurrences */
    void writeMessage(Descriptor type, List<?> parts) throws IOException {
        String file = type.getFile().getName();
        if (file.endsWith(".placeholder.proto")) { // the library's stand-in for a type of an unknown import
            json.writeBinary(join(parts).toByteArray());
            return;
        }
        Map<FieldDescriptor, List<Object>> values = read(type, parts);
        if (file.equals("google/protobuf/timestamp.proto")) {
            long[] time = type.getFields().stream()
                    .mapToLong(field -> ((Number) last(field, values.getOrDefault(field, List.of()))).longValue())
                    .toArray();
            json.writeString(Instant.ofEpochSecond(time[0], time[1]).toString());
            return;
        } else if (file.equals("google/protobuf/wrappers.proto")) {
            FieldDescriptor wrapped = type.getFields().get(0);
            writeSingle(wrapped, values.getOrDefault(wrapped, List.of()));
            return;
        }
        json.writeStartObject();
        for (FieldDescriptor field : type.getFields()) {
            out.count();
            List<Object> given = values.getOrDefault(field, List.of());
            if (!given.isEmpty() || !field.hasPresence()) {
                json.writeFieldName(field.getName());
                writeField(field, given);
            }
        }
        json.writeEndObject();
    }

    private static ByteString join(List<?> parts) {
        return ByteString.copyFrom(parts.stream().map(ByteString.class::cast).toList());
    }

    private void writeField(FieldDescriptor field, List<Object> values) throws IOException {
        if (field.isMapField()) {
            writeMap(field.getMessageType(), values);
        } else if (field.isRepeated()) {
            json.writeStartArray();
            for (Object element : values) {
                writeSingle(field, List.of(element));
            }
            json.writeEndArray();
        } else {
            writeSingle(field, values);
        }
    }

    private void writeMap(Descriptor entryType, List<Object> entries) throws IOException {
        FieldDescriptor key = entryType.findFieldByNumber(1);
        FieldDescriptor value = entryType.findFieldByNumber(2);
        Map<String, List<Object>> byKey = new LinkedHashMap<>();
        for (Object entry : entries) {
            Map<FieldDescriptor, List<Object>> both = read(entryType, List.of(entry));
            byKey.put(last(key, both.getOrDefault(key, List.of())).toString(), both.getOrDefault(value, List.of()));
        }
        json.writeStartObject();
        for (Map.Entry<String, List<Object>> entry : byKey.entrySet()) {
            json.writeFieldName(entry.getKey());
            writeSingle(value, entry.getValue());
        }
        json.writeEndObject();
    }

    private static Object last(FieldDescriptor field, List<Object> occurrences) {
        return occurrences.isEmpty() ? field.getDefaultValue() : occurrences.get(occurrences.size() - 1);
    }

    private void writeSingle(FieldDescriptor field, List<Object> occurrences) throws IOException {
        if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
            writeMessage(field.getMessageType(), occurrences);
            return;
        }
        Object value = last(field, occurrences);
        if (value instanceof ByteString bytes) {
            json.writeBinary(bytes.toByteArray());
        } else if (value instanceof EnumValueDescriptor symbol) {
            json.writeString(symbol.getName());
        } else {
            json.writeObject(value); // a string, number or boolean
        }
    }

    /** Returns the values of each field. A nested message remains a slice of the record. */
    private Map<FieldDescriptor, List<Object>> read(Descriptor type, List<?> parts) throws IOException {
        Map<FieldDescriptor, List<Object>> values = new HashMap<>();
        Map<OneofDescriptor, FieldDescriptor> chosen = new HashMap<>();
        for (Object part : parts) {
            ByteString bytes = (ByteString) part;
            CodedInputStream in = bytes.newCodedInput();
            for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                out.count();
                FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
                if (field == null) {
                    skip(in, tag);
                    continue;
                }
                FieldDescriptor replaced =
                        field.getContainingOneof() == null ? null : chosen.put(field.getContainingOneof(), field);
                if (replaced != null && !replaced.equals(field)) {
                    values.remove(replaced);
                }
                readField(field, tag, bytes, in, values.computeIfAbsent(field, absent -> new ArrayList<>()));
            }
        }
        return values;
    }

    private static void skip(CodedInputStream in, int tag) throws IOException {
        if (!in.skipField(tag)) {
            throw new IOException("a group ends that has not begun");
        }
    }

    private void readField(FieldDescriptor field, int tag, ByteString bytes, CodedInputStream in, List<Object> values)
            throws IOException {
        int wireType = WireFormat.getTagWireType(tag);
        if (wireType == field.getLiteType().getWireType()) {
            values.add(readValue(field, tag, bytes, in));
        } else if (wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED && field.isPackable()) {
            int outerLimit = in.pushLimit(in.readRawVarint32());
            while (in.getBytesUntilLimit() > 0) {
                out.count();
                values.add(readValue(field, tag, bytes, in));
            }
            in.popLimit(outerLimit);
        } else {
            throw new IOException("wire type of field " + field.getNumber() + ": " + wireType + " (expected: "
                    + field.getLiteType().getWireType() + ")");
        }
    }

    private static Object readValue(FieldDescriptor field, int tag, ByteString bytes, CodedInputStream in)
            throws IOException {
        return switch (field.getType()) {
            case DOUBLE -> in.readDouble();
            case FLOAT -> in.readFloat();
            case INT32 -> in.readInt32();
            case INT64 -> in.readInt64();
            case SINT32 -> in.readSInt32();
            case SINT64 -> in.readSInt64();
            case SFIXED32 -> in.readSFixed32();
            case SFIXED64 -> in.readSFixed64();
            case UINT32 -> Integer.toUnsignedLong(in.readUInt32());
            case FIXED32 -> Integer.toUnsignedLong(in.readFixed32());
            case UINT64 -> new BigInteger(Long.toUnsignedString(in.readUInt64()));
            case FIXED64 -> new BigInteger(Long.toUnsignedString(in.readFixed64()));
            case BOOL -> in.readBool();
            case STRING -> in.readString();
            case ENUM -> {
                int number = in.readEnum();
                EnumValueDescriptor symbol = field.getEnumType().findValueByNumber(number);
                yield symbol == null ? Integer.valueOf(number) : symbol;
            }
            case BYTES, MESSAGE -> {
                int length = in.readRawVarint32();
                in.skipRawBytes(length);
                yield bytes.substring(in.getTotalBytesRead() - length, in.getTotalBytesRead());
            }
            case GROUP -> {
                int start = in.getTotalBytesRead();
                skip(in, tag);
                yield bytes.substring(
                        start, in.getTotalBytesRead() - CodedOutputStream.computeTagSize(field.getNumber()));
            }
        };
    }
}
