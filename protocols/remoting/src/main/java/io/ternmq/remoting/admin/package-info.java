/** Translates the requests of RocketMQ's tools and of the command line to the admin interface, which authorizes and
 * audits them. Start at {@link io.ternmq.remoting.admin.AdminExchanges}. */
@NullMarked
package io.ternmq.remoting.admin;

import org.jspecify.annotations.NullMarked;
