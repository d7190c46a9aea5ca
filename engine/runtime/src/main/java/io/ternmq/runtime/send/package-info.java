/** Producers: partition selection, retries and interceptors. */
@NullMarked
package io.ternmq.runtime.send;

import org.jspecify.annotations.NullMarked;
