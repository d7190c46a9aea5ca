package io.ternmq.node.admin.history;

/**
 * A non-negative 16-bit float, accurate to 0.2 %: a float without its sign bit and the last 15 bits of its fraction.
 */
final class ShortFloat {
    private static final int BITS_CUT = 15;
    private static final int HALF = 1 << (BITS_CUT - 1);

    private ShortFloat() {}

    /** @param value negative values and NaN become 0 */
    static short of(double value) {
        float positive = value > 0 ? (float) Math.min(value, Float.MAX_VALUE / 2) : 0;
        return (short) ((Float.floatToIntBits(positive) + HALF) >>> BITS_CUT);
    }

    static float value(short bits) {
        return Float.intBitsToFloat((bits & 0xffff) << BITS_CUT);
    }
}
