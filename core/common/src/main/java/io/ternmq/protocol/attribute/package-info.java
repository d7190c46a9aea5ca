/** The attributes of topics and groups that every engine understands. */
@NullMarked
package io.ternmq.protocol.attribute;

import org.jspecify.annotations.NullMarked;
