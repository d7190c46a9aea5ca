/** What a producer sends, and where it was stored. */
@NullMarked
package io.ternmq.protocol.send;

import org.jspecify.annotations.NullMarked;
