/** Carries the commands over HTTP. */
@NullMarked
package io.ternmq.cli.admin;

import org.jspecify.annotations.NullMarked;
