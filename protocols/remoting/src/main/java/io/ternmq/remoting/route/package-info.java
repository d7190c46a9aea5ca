/** RocketMQ name server requests: routes, topic and broker lists, and settings. */
@NullMarked
package io.ternmq.remoting.route;

import org.jspecify.annotations.NullMarked;
