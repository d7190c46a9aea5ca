/** Ending transactions and sending transaction checks to remoting producers. */
@NullMarked
package io.ternmq.remoting.transaction;

import org.jspecify.annotations.NullMarked;
