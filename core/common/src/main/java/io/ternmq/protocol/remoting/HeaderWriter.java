package io.ternmq.protocol.remoting;

import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** Encodes a header in one format. Call begin, then field for each ext field, then end. */
sealed interface HeaderWriter permits JsonHeaderWriter, BinaryHeaderWriter {
    void begin(HeaderBuffer out, int code, int opaque, int flag, @Nullable String remark);

    void field(HeaderBuffer out, String name, long value);

    void field(HeaderBuffer out, String name, String value);

    void field(HeaderBuffer out, String name, DirectBuffer value, int index, int length);

    void end(HeaderBuffer out);
}
