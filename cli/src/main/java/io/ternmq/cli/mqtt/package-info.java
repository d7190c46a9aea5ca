/** The MQTT 5 client of {@code tern pub} and {@code tern sub}. Start at {@link CliMqttClient}. */
@NullMarked
package io.ternmq.cli.mqtt;

import org.jspecify.annotations.NullMarked;
