package io.ternmq.server.schema;

import com.google.protobuf.AnyProto;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.DescriptorProtos;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DurationProto;
import com.google.protobuf.EmptyProto;
import com.google.protobuf.FieldMaskProto;
import com.google.protobuf.StructProto;
import com.google.protobuf.TimestampProto;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WrappersProto;
import com.google.type.CalendarPeriodProto;
import com.google.type.DateProto;
import com.google.type.DateTimeProto;
import com.google.type.DayOfWeekProto;
import com.google.type.DecimalProto;
import com.google.type.LatLngProto;
import com.google.type.MoneyProto;
import com.google.type.MonthProto;
import com.google.type.TimeOfDayProto;
import io.ternmq.admin.DecodedRecord;
import java.io.IOException;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** A Protobuf file with its imports. A record names one of its messages by the indexes that follow the header. */
record ProtobufFormat(FileDescriptor file) implements RecordFormat {
    /** Registries know these files, so schemas import them without a reference. */
    private static final List<FileDescriptor> WELL_KNOWN = List.of(
            AnyProto.getDescriptor(),
            DescriptorProtos.getDescriptor(),
            DurationProto.getDescriptor(),
            EmptyProto.getDescriptor(),
            FieldMaskProto.getDescriptor(),
            StructProto.getDescriptor(),
            TimestampProto.getDescriptor(),
            WrappersProto.getDescriptor(),
            CalendarPeriodProto.getDescriptor(),
            DateProto.getDescriptor(),
            DateTimeProto.getDescriptor(),
            DayOfWeekProto.getDescriptor(),
            DecimalProto.getDescriptor(),
            LatLngProto.getDescriptor(),
            MoneyProto.getDescriptor(),
            MonthProto.getDescriptor(),
            TimeOfDayProto.getDescriptor());

    /** @param texts descriptors in Base64; each follows those that it imports */
    static ProtobufFormat parse(List<SchemaText> texts) throws IOException {
        Map<String, FileDescriptor> files = new HashMap<>();
        WELL_KNOWN.forEach(known -> files.put(known.getName(), known));
        FileDescriptor last = null;
        for (SchemaText text : texts) {
            last = files.get(text.name());
            if (last == null) {
                last = parse(text, files);
                files.put(text.name(), last);
            }
        }
        return new ProtobufFormat(Objects.requireNonNull(last));
    }

    private static FileDescriptor parse(SchemaText text, Map<String, FileDescriptor> files) throws IOException {
        if (!isSerialized(text.text())) {
            throw new IOException("the registry serves it only as source text (expected: a registry that supports"
                    + " format=serialized)");
        }
        FileDescriptorProto proto = FileDescriptorProto.parseFrom(
                        Base64.getDecoder().decode(text.text()))
                .toBuilder()
                .setName(text.name())
                .build();
        FileDescriptor[] imports = proto.getDependencyList().stream()
                .map(files::get)
                .filter(Objects::nonNull)
                .toArray(FileDescriptor[]::new);
        try {
            // Unknown imports are allowed, because most of them only define options.
            return FileDescriptor.buildFrom(proto, imports, true);
        } catch (DescriptorValidationException invalid) {
            throw new IOException(invalid.getMessage(), invalid);
        }
    }

    /** Source text has spaces, and Base64 has none. */
    static boolean isSerialized(String schema) {
        return schema.indexOf(' ') < 0;
    }

    @Override
    public DecodedRecord.SchemaFormat format() {
        return DecodedRecord.SchemaFormat.PROTOBUF;
    }

    @Override
    public Set<String> recordNames() {
        Set<String> names = new HashSet<>();
        addNames(file.getMessageTypes(), names);
        return names;
    }

    private static void addNames(List<Descriptor> messages, Set<String> names) {
        for (Descriptor message : messages) {
            names.add(message.getFullName());
            addNames(message.getNestedTypes(), names);
        }
    }

    @Override
    public void write(byte[] record, BoundedJson out) throws IOException {
        int start = DecodedRecord.HEADER_BYTES;
        CodedInputStream in = CodedInputStream.newInstance(record, start, record.length - start);
        int indexCount = in.readSInt32();
        if (indexCount < 0) {
            throw new IOException("number of message indexes: " + indexCount + " (expected: at least 0)");
        }
        Descriptor type = choose(file.getMessageTypes(), indexCount == 0 ? 0 : in.readSInt32());
        for (int i = 1; i < indexCount; i++) {
            type = choose(type.getNestedTypes(), in.readSInt32());
        }
        start += in.getTotalBytesRead();
        new ProtobufJson(out)
                .writeMessage(type, List.of(UnsafeByteOperations.unsafeWrap(record, start, record.length - start)));
    }

    private static Descriptor choose(List<Descriptor> messages, int index) throws IOException {
        if (index < 0 || index >= messages.size()) {
            throw new IOException("message index: " + index + " (expected: below " + messages.size() + ")");
        }
        return messages.get(index);
    }
}
