/** Sends the commands' requests to the HTTP port of a server or of an application's console. */
@NullMarked
package io.ternmq.cli.rest;

import org.jspecify.annotations.NullMarked;
