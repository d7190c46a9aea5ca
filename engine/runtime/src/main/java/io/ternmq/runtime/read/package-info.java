/** Partition readers and offset storage. */
@NullMarked
package io.ternmq.runtime.read;

import org.jspecify.annotations.NullMarked;
