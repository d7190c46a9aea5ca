/** Serves the console and REST without the rest of a server. Start at {@link io.ternmq.web.WebServer}. */
@NullMarked
package io.ternmq.web;

import org.jspecify.annotations.NullMarked;
