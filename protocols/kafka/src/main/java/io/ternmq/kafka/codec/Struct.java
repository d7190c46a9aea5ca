package io.ternmq.kafka.codec;

import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a public Java record as a structure of Kafka's protocol: its components in order, each in the versions that
 * {@link Since} and {@link Until} give it. Thread-safe.
 */
public final class Struct implements FieldType {

    private static final int NO_TAG = -1;

    private static final ClassValue<Struct> OF_RECORD = new ClassValue<>() {
        @Override
        protected Struct computeValue(Class<?> type) {
            return new Struct(type);
        }
    };

    private final Constructor<?> constructor;
    private final List<Field> fields;
    private final List<Field> tagged;

    private record Field(
            Method accessor, FieldType type, int since, int until, int nullSince, long absentNumber, int tag) {

        boolean isIn(int version) {
            return version >= since && version <= until;
        }

        /** A structure has no length that could be negative, so a byte before it says whether it is null. */
        boolean hasMarker(int version) {
            return type instanceof Struct && version >= nullSince;
        }

        @Nullable
        Object absent() {
            return nullSince == Api.NEVER ? type.absent(absentNumber) : null;
        }
    }

    private Struct(Class<?> type) {
        RecordComponent[] components = type.getRecordComponents();
        this.fields = Arrays.stream(components).map(Struct::field).toList();
        this.tagged = fields.stream().filter(field -> field.tag != NO_TAG).toList();
        try {
            this.constructor = type.getConstructor(
                    Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new));
        } catch (NoSuchMethodException e) {
            throw new IllegalArgumentException(type + " (expected: a public record)", e);
        }
    }

    /** @throws MalformedRequestException if the input does not start with such a structure */
    public static <T extends Record> T decode(Class<T> type, WireInput in, int version, boolean isFlexible) {
        return type.cast(OF_RECORD.get(type).read(in, version, isFlexible));
    }

    public static void encode(Record value, WireOutput out, int version, boolean isFlexible) {
        OF_RECORD.get(value.getClass()).write(out, value, version, isFlexible);
    }

    private static Field field(RecordComponent component) {
        Since since = component.getAnnotation(Since.class);
        Until until = component.getAnnotation(Until.class);
        NullSince nullSince = component.getAnnotation(NullSince.class);
        Absent absent = component.getAnnotation(Absent.class);
        Tagged tag = component.getAnnotation(Tagged.class);
        return new Field(
                component.getAccessor(),
                typeOf(component.getGenericType()),
                since == null ? 0 : since.value(),
                until == null ? Api.NEVER : until.value(),
                nullSince == null ? Api.NEVER : nullSince.value(),
                absent == null ? 0 : absent.value(),
                tag == null ? NO_TAG : tag.value());
    }

    private static FieldType typeOf(Type type) {
        if (type instanceof ParameterizedType list) {
            return new ArrayType(typeOf(list.getActualTypeArguments()[0]));
        }
        Class<?> plain = (Class<?>) type;
        return plain.isRecord() ? OF_RECORD.get(plain) : ScalarType.of(plain);
    }

    @Override
    public Object read(WireInput in, int version, boolean isFlexible) {
        @Nullable Object[] values = new Object[fields.size()];
        for (int i = 0; i < values.length; i++) {
            Field field = fields.get(i);
            if (!field.isIn(version) || field.tag != NO_TAG) {
                values[i] = field.absent();
            } else if (!field.hasMarker(version) || in.int8() >= 0) {
                values[i] = field.type.read(in, version, isFlexible);
                if (values[i] == null && version < field.nullSince) {
                    throw new MalformedRequestException(field.accessor.getName(), "null", "a value");
                }
            }
        }
        if (isFlexible && tagged.isEmpty()) {
            in.skipTaggedFields();
        } else if (isFlexible) {
            readTagged(in, version, values);
        }
        return construct(values);
    }

    private void readTagged(WireInput in, int version, @Nullable Object[] values) {
        for (int count = in.unsignedVarint(); count > 0; count--) {
            int tag = in.unsignedVarint();
            WireInput content = in.taggedContent();
            for (Field field : tagged) {
                if (field.tag == tag && field.isIn(version)) {
                    values[fields.indexOf(field)] = field.type.read(content, version, true);
                }
            }
        }
    }

    @Override
    public void write(WireOutput out, @Nullable Object record, int version, boolean isFlexible) {
        for (Field field : fields) {
            if (!field.isIn(version) || field.tag != NO_TAG) {
                continue;
            }
            Object value = get(field, Objects.requireNonNull(record));
            if (field.hasMarker(version)) {
                out.int8(value == null ? -1 : 1);
                if (value == null) {
                    continue;
                }
            }
            boolean isEmptied = value == null && version < field.nullSince;
            field.type.write(out, isEmptied ? field.type.absent(0) : value, version, isFlexible);
        }
        if (isFlexible && tagged.isEmpty()) {
            out.noTaggedFields();
        } else if (isFlexible) {
            writeTagged(out, Objects.requireNonNull(record), version);
        }
    }

    private void writeTagged(WireOutput out, Object record, int version) {
        List<Field> present = tagged.stream()
                .filter(field -> field.isIn(version) && !Objects.equals(get(field, record), field.absent()))
                .toList();
        out.unsignedVarint(present.size());
        for (Field field : present) {
            var content = new WireOutput();
            field.type.write(content, get(field, record), version, true);
            List<ByteBuffer> parts = content.finish();
            out.unsignedVarint(field.tag);
            out.unsignedVarint(WireOutput.sizeBytes(parts));
            parts.forEach(out::raw);
        }
    }

    @Override
    public Object absent(long number) {
        return construct(fields.stream().map(Field::absent).toArray());
    }

    private Object construct(@Nullable Object[] values) {
        try {
            return constructor.newInstance(values);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    private static @Nullable Object get(Field field, Object record) {
        try {
            return field.accessor.invoke(record);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }
}
