/** Carries the commands over an HTTP port: that of a server, or of an application's console. */
@NullMarked
package io.ternmq.cli.rest;

import org.jspecify.annotations.NullMarked;
