package io.ternmq.kafka.codec;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The types without nested fields. */
enum ScalarType implements FieldType {
    BOOLEAN(boolean.class, Boolean.class),
    INT8(byte.class, Byte.class),
    INT16(short.class, Short.class),
    INT32(int.class, Integer.class),
    INT64(long.class, Long.class),
    FLOAT64(double.class, Double.class),
    ERROR(KafkaError.class, KafkaError.class),
    ID(UUID.class, UUID.class),
    STRING(String.class, String.class),
    BYTES(byte[].class, byte[].class),
    /** Like {@link #BYTES}, but not copied. */
    RECORDS(ByteBuffer.class, ByteBuffer.class),

    /** Like {@link #RECORDS}, in several buffers. */
    SCATTERED_RECORDS(Records.class, Records.class);

    private final Class<?> declared;
    private final Class<?> boxed;

    ScalarType(Class<?> declared, Class<?> boxed) {
        this.declared = declared;
        this.boxed = boxed;
    }

    static ScalarType of(Class<?> type) {
        return Arrays.stream(values())
                .filter(scalar -> scalar.declared == type || scalar.boxed == type)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(type + " (expected: a type of Kafka's protocol)"));
    }

    @Override
    public @Nullable Object read(WireInput in, int version, boolean isFlexible) {
        return switch (this) {
            case BOOLEAN -> in.int8() != 0;
            case INT8 -> in.int8();
            case INT16 -> in.int16();
            case INT32 -> in.int32();
            case INT64 -> in.int64();
            case FLOAT64 -> Double.longBitsToDouble(in.int64());
            case ERROR -> KafkaError.of(in.int16());
            case ID -> new UUID(in.int64(), in.int64());
            case STRING -> in.string(isFlexible);
            case BYTES -> copy(in.bytes(isFlexible));
            case RECORDS -> in.bytes(isFlexible);
            case SCATTERED_RECORDS -> records(in.bytes(isFlexible));
        };
    }

    private static @Nullable Records records(@Nullable ByteBuffer view) {
        return view == null ? null : new Records(List.of(view));
    }

    private static byte @Nullable [] copy(@Nullable ByteBuffer view) {
        if (view == null) {
            return null;
        }
        byte[] copy = new byte[view.remaining()];
        view.get(copy);
        return copy;
    }

    @Override
    public void write(WireOutput out, @Nullable Object value, int version, boolean isFlexible) {
        if (this == STRING) {
            out.string((String) value, isFlexible);
        } else if (value == null) {
            out.length(-1, isFlexible);
        } else {
            switch (this) {
                case BOOLEAN -> out.int8((Boolean) value ? 1 : 0);
                case INT8 -> out.int8((Byte) value);
                case INT16 -> out.int16((Short) value);
                case INT32 -> out.int32((Integer) value);
                case INT64 -> out.int64((Long) value);
                case FLOAT64 -> out.int64(Double.doubleToLongBits((Double) value));
                case ERROR -> out.int16(((KafkaError) value).code());
                case ID -> {
                    out.int64(((UUID) value).getMostSignificantBits());
                    out.int64(((UUID) value).getLeastSignificantBits());
                }
                case SCATTERED_RECORDS -> {
                    out.length(((Records) value).sizeBytes(), isFlexible);
                    ((Records) value).parts().forEach(out::raw);
                }
                default -> {
                    ByteBuffer bytes = value instanceof byte[] array ? ByteBuffer.wrap(array) : (ByteBuffer) value;
                    out.length(bytes.remaining(), isFlexible);
                    out.raw(bytes);
                }
            }
        }
    }

    @Override
    public Object absent(long number) {
        return switch (this) {
            case BOOLEAN -> number != 0;
            case INT8 -> (byte) number;
            case INT16 -> (short) number;
            case INT32 -> (int) number;
            case INT64 -> number;
            case FLOAT64 -> (double) number;
            case ERROR -> KafkaError.NONE;
            case ID -> new UUID(0, 0);
            case STRING -> "";
            case BYTES -> new byte[0];
            case RECORDS -> ByteBuffer.allocate(0);
            case SCATTERED_RECORDS -> Records.NONE;
        };
    }
}
