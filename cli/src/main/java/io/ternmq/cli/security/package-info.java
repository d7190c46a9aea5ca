/** The commands for access control: {@code user}, {@code grant}, {@code token} and {@code audit}. */
@NullMarked
package io.ternmq.cli.security;

import org.jspecify.annotations.NullMarked;
