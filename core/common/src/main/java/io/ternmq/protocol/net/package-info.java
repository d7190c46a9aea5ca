/** Networking code shared by all protocols of a server. */
@NullMarked
package io.ternmq.protocol.net;

import org.jspecify.annotations.NullMarked;
