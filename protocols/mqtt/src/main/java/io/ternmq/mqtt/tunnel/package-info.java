/** Presents the clients that arrive through the HTTP port as ordinary connections. */
@NullMarked
package io.ternmq.mqtt.tunnel;

import org.jspecify.annotations.NullMarked;
