package io.ternmq.kafka.codec;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares random requests and responses of every API and version with those of kafka-clients. */
class KafkaClientsCodecTest {

    private static final int SEEDS = 20;
    private static final List<KafkaError> ERRORS = List.of(KafkaError.values());
    private static final List<String> STRINGS = List.of("", "a", "größe 文本", "x".repeat(200));

    static Stream<Api<?, ?>> apis() throws IOException {
        try (Stream<Path> files = Files.list(Path.of("../../protocols/kafka/src/main/java/io/ternmq/kafka/api"))) {
            return files
                    .map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith("Api.java"))
                    .sorted()
                    .<Api<?, ?>>map(name -> api(name.replace(".java", "")))
                    .toList()
                    .stream();
        }
    }

    private static Api<?, ?> api(String className) {
        try {
            return (Api<?, ?>) Class.forName("io.ternmq.kafka.api." + className)
                    .getField("API")
                    .get(null);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(className, e);
        }
    }

    @ParameterizedTest
    @MethodSource("apis")
    void kafkaClientsDecodesTheSameFieldsAndEncodesTheSameBytes(Api<?, ?> api) throws Exception {
        ApiMessageType theirs = ApiMessageType.fromApiKey((short) api.key());
        assertThat(api.name()).isEqualTo(theirs.name);
        assertThat(api.versionMax()).isLessThanOrEqualTo(theirs.highestSupportedVersion(true));
        // Kafka 4 has removed some old versions, which the tests with older clients cover.
        for (int version = Math.max(api.versionMin(), theirs.lowestSupportedVersion());
                version <= api.versionMax();
                version++) {
            assertThat(api.isFlexible(version)).isEqualTo(theirs.requestHeaderVersion((short) version) == 2);
            for (int seed = 0; seed < SEEDS; seed++) {
                var random = new Random(seed);
                compare(api, api.request(), theirs.newRequest(), version, random);
                compare(api, api.response(), theirs.newResponse(), version, random);
            }
        }
    }

    @ParameterizedTest
    @EnumSource(KafkaError.class)
    void errorsHaveKafkasNamesAndCodes(KafkaError error) {
        assertThat(Errors.forCode(error.code()).name()).isEqualTo(error.name());
    }

    @Test
    void mutatedRequestsAreDecodedOrRejectedAsMalformed() throws IOException {
        var random = new Random(Long.getLong("ternmq.seed", 1));
        int rejected = 0;
        for (Api<?, ?> api : apis().toList()) {
            for (int i = 0; i < 500; i++) {
                int version = random.nextInt(api.versionMin(), api.versionMax() + 1);
                byte[] bytes = encode((Record) value(api.request(), version, random), api, version);
                for (int changes = random.nextInt(4); changes > 0 && bytes.length > 0; changes--) {
                    bytes[random.nextInt(bytes.length)] =
                            (byte) (random.nextBoolean() ? random.nextInt() : 0x7f + random.nextInt(2) * 0x80);
                }
                int length = random.nextInt(4) == 0 ? random.nextInt(bytes.length + 1) : bytes.length;
                try {
                    Struct.decode(
                            api.request(),
                            new WireInput(ByteBuffer.wrap(bytes, 0, length)),
                            version,
                            api.isFlexible(version));
                } catch (MalformedRequestException expected) {
                    rejected++;
                }
            }
        }
        assertThat(rejected).isPositive();
    }

    private static void compare(
            Api<?, ?> api, Class<? extends Record> type, ApiMessage theirs, int version, Random random)
            throws ReflectiveOperationException {
        String place = type.getName() + " v" + version;
        Record ours = (Record) value(type, version, random);
        byte[] bytes = encode(ours, api, version);

        ByteBuffer input = ByteBuffer.wrap(bytes);
        try {
            theirs.read(new ByteBufferAccessor(input), (short) version);
        } catch (RuntimeException e) {
            throw new AssertionError(place + ": " + ours, e);
        }
        assertThat(input.remaining()).as(place).isZero();
        compareFields(place, ours, theirs, version);
        ByteBuffer encodedByThem =
                MessageUtil.toByteBufferAccessor(theirs, (short) version).buffer();
        assertThat(encodedByThem).as(place).isEqualTo(ByteBuffer.wrap(bytes));
        Record decoded = Struct.decode(type, new WireInput(encodedByThem), version, api.isFlexible(version));
        assertThat(encode(decoded, api, version)).as(place).isEqualTo(bytes);
    }

    private static void compareFields(String place, Object ours, Object theirs, int version)
            throws ReflectiveOperationException {
        if (ours instanceof Record) {
            for (RecordComponent component : ours.getClass().getRecordComponents()) {
                if (isIn(component, version)) {
                    Field field = theirs.getClass().getDeclaredField(component.getName());
                    field.setAccessible(true);
                    compareFields(
                            place + " " + field.getName(),
                            component.getAccessor().invoke(ours),
                            field.get(theirs),
                            version);
                }
            }
        } else if (ours instanceof List<?> list) {
            List<?> other = new ArrayList<>((Collection<?>) theirs);
            assertThat(other).as(place).hasSameSizeAs(list);
            for (int i = 0; i < list.size(); i++) {
                compareFields(place, list.get(i), other.get(i), version);
            }
        } else if (ours instanceof UUID id) {
            assertThat(theirs).as(place).isEqualTo(new Uuid(id.getMostSignificantBits(), id.getLeastSignificantBits()));
        } else if (!(ours instanceof ByteBuffer || ours instanceof Records) && !(theirs instanceof ByteBuffer)) {
            assertThat(theirs).as(place).isEqualTo(ours instanceof KafkaError error ? error.code() : ours);
        }
    }

    private static byte[] encode(Record value, Api<?, ?> api, int version) {
        var out = new WireOutput();
        Struct.encode(value, out, version, api.isFlexible(version));
        return new Records(out.finish()).join().array();
    }

    private static boolean isIn(RecordComponent component, int version) {
        Since since = component.getAnnotation(Since.class);
        Until until = component.getAnnotation(Until.class);
        return (since == null || version >= since.value()) && (until == null || version <= until.value());
    }

    private static Object value(Type type, int version, Random random) {
        if (type instanceof ParameterizedType list) {
            return Stream.generate(() -> value(list.getActualTypeArguments()[0], version, random))
                    .limit(random.nextInt(3))
                    .toList();
        }
        Class<?> plain = (Class<?>) type;
        if (plain.isRecord()) {
            return record(plain, version, random);
        }
        byte[] bytes = new byte[random.nextInt(10) == 0 ? 5_000 : random.nextInt(4)];
        random.nextBytes(bytes);
        return switch (ScalarType.of(plain)) {
            case BOOLEAN -> random.nextBoolean();
            case INT8 -> (byte) random.nextInt();
            case INT16 -> (short) random.nextInt();
            case INT32 -> random.nextInt();
            case INT64 -> random.nextLong();
            case FLOAT64 -> random.nextDouble();
            case ERROR -> ERRORS.get(random.nextInt(ERRORS.size()));
            case ID -> new UUID(random.nextLong(), random.nextLong());
            case STRING -> STRINGS.get(random.nextInt(STRINGS.size()));
            case BYTES -> bytes;
            case RECORDS -> ByteBuffer.wrap(bytes);
            case SCATTERED_RECORDS -> new Records(List.of(ByteBuffer.wrap(bytes)));
        };
    }

    private static Object record(Class<?> type, int version, Random random) {
        Object[] values = Stream.of(type.getRecordComponents())
                .map(component -> {
                    NullSince nullSince = component.getAnnotation(NullSince.class);
                    boolean isNull = nullSince != null && version >= nullSince.value() && random.nextInt(3) == 0;
                    return isNull ? null : value(component.getGenericType(), version, random);
                })
                .toArray();
        try {
            Class<?>[] types = Stream.of(type.getRecordComponents())
                    .map(RecordComponent::getType)
                    .toArray(Class<?>[]::new);
            return type.getConstructor(types).newInstance(values);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(type.getName(), e);
        }
    }
}
