/** Ending transactions and the recall of scheduled messages. */
@NullMarked
package io.ternmq.grpc.transaction;

import org.jspecify.annotations.NullMarked;
