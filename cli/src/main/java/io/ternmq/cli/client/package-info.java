/** A connection to a server, for the admin interface and for RocketMQ's own requests; credentials files. */
@NullMarked
package io.ternmq.cli.client;

import org.jspecify.annotations.NullMarked;
