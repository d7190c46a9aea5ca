/** The command {@code bench}, which drives {@link io.ternmq.cli.load.LoadGenerator} with the Java client. */
@NullMarked
package io.ternmq.cli.bench;

import org.jspecify.annotations.NullMarked;
