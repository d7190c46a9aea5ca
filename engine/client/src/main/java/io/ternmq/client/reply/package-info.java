/** Request-reply messaging. The consumer's reply is routed back through the broker and is not stored. */
@NullMarked
package io.ternmq.client.reply;

import org.jspecify.annotations.NullMarked;
