package io.ternmq.protocol.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ternmq.admin.WireName;
import io.ternmq.protocol.message.HostAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class RecordCodecTest {
    private static final long SEED = 32;

    private enum Color {
        RED,
        GREEN
    }

    private sealed interface Shape {}

    private record Circle(double radius) implements Shape {}

    private record Dot() implements Shape {}

    private record Slice<T>(List<T> items, Optional<T> next) {}

    @SuppressWarnings("ArrayRecordComponent")
    private record Everything(
            int small,
            long large,
            boolean flag,
            String text,
            Color color,
            byte[] body,
            long[] offsets,
            Map<String, List<Integer>> nested,
            Set<Color> colors,
            OptionalLong limit,
            Instant at,
            Duration took,
            HostAddress from,
            Slice<Shape> shapes,
            Object free) {}

    private record Before(String name, int dropped, Circle alsoDropped) {}

    private record After(String name, long added, List<String> more, Optional<String> note) {}

    private record Lookup() implements Supplier<List<Circle>> {
        @Override
        public List<Circle> get() {
            return List.of(new Circle(2));
        }
    }

    private static Everything random(Random random) {
        byte[] body = new byte[random.nextInt(300)];
        random.nextBytes(body);
        return new Everything(
                random.nextInt(),
                random.nextLong() >> random.nextInt(64),
                random.nextBoolean(),
                random.nextBoolean() ? null : "订单 " + random.nextInt(),
                Color.values()[random.nextInt(2)],
                body,
                random.longs(random.nextInt(5)).toArray(),
                Map.of("a", random.ints(3).boxed().toList()),
                Set.of(Color.GREEN),
                random.nextBoolean() ? OptionalLong.empty() : OptionalLong.of(random.nextLong()),
                Instant.ofEpochMilli(random.nextLong()),
                Duration.ofNanos(random.nextLong()),
                HostAddress.of(new byte[random.nextBoolean() ? 4 : 16], random.nextInt()),
                new Slice<>(List.of(new Circle(random.nextDouble()), new Dot()), Optional.of(new Dot())),
                Map.of("k", List.of(random.nextLong(), "v", true)));
    }

    @Test
    void largeValuesKeepTheirPlaceAmongSmallOnes() {
        List<String> texts =
                List.of("a".repeat(20_000), "b", "c".repeat(16_384), "d".repeat(70_000), "e".repeat(16_383));

        assertThat(RecordCodec.decode(RecordCodec.encode(texts), String[].class))
                .containsExactlyElementsOf(texts);
    }

    @Test
    void decodesWhatItEncoded() {
        var random = new Random(SEED);
        for (int i = 0; i < 200; i++) {
            Everything value = random(random);
            assertThat(RecordCodec.decode(RecordCodec.encode(value), Everything.class))
                    .usingRecursiveComparison()
                    .isEqualTo(value);
        }
    }

    @Test
    void skipsUnknownComponentsAndDefaultsMissingOnes() {
        byte[] bytes = RecordCodec.encode(new Before("a", 7, new Circle(1)));
        assertThat(RecordCodec.decode(bytes, After.class)).isEqualTo(new After("a", 0, List.of(), Optional.empty()));
    }

    @Test
    void decodesByTheTypeArgumentOfAnInterface() {
        var type = RecordCodec.typeArgument(Lookup.class, Supplier.class);
        assertThat(RecordCodec.decode(RecordCodec.encode(new Lookup().get()), type))
                .isEqualTo(List.of(new Circle(2)));
    }

    @Test
    void namesWhatItFoundAndWhatItExpected() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> RecordCodec.decode(RecordCodec.encode("BLUE"), Color.class))
                .withMessageContaining("'BLUE' (expected: one of [RED, GREEN])");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> RecordCodec.decode(RecordCodec.encode(new Lookup()), Shape.class))
                .withMessageContaining("record Lookup (expected: Shape)");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> RecordCodec.decode(RecordCodec.encode(1L << 40), Integer.class));
        assertThatIllegalArgumentException().isThrownBy(() -> RecordCodec.encode(new Object()));
    }

    @Test
    void corruptInputIsDecodedOrRejected() {
        var random = new Random(SEED);
        for (int i = 0; i < 5_000; i++) {
            byte[] whole = RecordCodec.encode(random(random));
            byte[] bytes = i % 4 == 0 ? Arrays.copyOf(whole, 1 + random.nextInt(whole.length)) : whole;
            bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(i % 2 == 0 ? 256 : 12);
            Throwable thrown = catchThrowable(() -> RecordCodec.decode(bytes, Everything.class));
            assertThat(thrown == null || thrown instanceof IllegalArgumentException)
                    .as("case %d: %s", i, thrown)
                    .isTrue();
        }
    }

    private static final class Released {
        sealed interface Part {}

        enum Tint {
            RED,
            GREEN
        }

        record Ring(int radius, Tint color) implements Part {}
    }

    private static final class Renamed {
        sealed interface Figure {}

        enum Hue {
            @WireName("GREEN")
            LIME,
            RED
        }

        @WireName("Ring")
        record Disc(
                @WireName("radius") int size,
                @WireName("color") Hue hue) implements Figure {}
    }

    @Test
    void aRenameWithDeclaredNamesLeavesTheBytesUnchanged() {
        var renamed = new Renamed.Disc(7, Renamed.Hue.LIME);
        byte[] released = RecordCodec.encode(new Released.Ring(7, Released.Tint.GREEN));

        assertThat(RecordCodec.encode(renamed)).isEqualTo(released);
        assertThat(RecordCodec.decode(released, Renamed.Figure.class)).isEqualTo(renamed);
    }
}
