/**
 * The binary formats shared by all modules: RocketMQ's message record and its remoting frames.
 *
 * <p>This module only encodes and decodes; it keeps no state and never blocks.
 */
@NullMarked
package io.ternmq.protocol;

import org.jspecify.annotations.NullMarked;
