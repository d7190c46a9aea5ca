/** An MQTT 3.1.1 load generator on plain sockets, so that it leaves most of the machine to the server. */
@NullMarked
package io.ternmq.bench.mqtt;

import org.jspecify.annotations.NullMarked;
