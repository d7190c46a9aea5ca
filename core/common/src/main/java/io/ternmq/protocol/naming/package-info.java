/** The names of topics, groups and stored settings. */
@NullMarked
package io.ternmq.protocol.naming;

import org.jspecify.annotations.NullMarked;
