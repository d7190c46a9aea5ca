/** A binary encoding of Java records that tolerates added and removed components. Start at {@code RecordCodec}. */
@NullMarked
package io.ternmq.protocol.codec;

import org.jspecify.annotations.NullMarked;
