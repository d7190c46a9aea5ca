/** Ending transactions. */
@NullMarked
package io.ternmq.remoting.transaction;

import org.jspecify.annotations.NullMarked;
