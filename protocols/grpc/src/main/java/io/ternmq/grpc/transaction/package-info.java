/** Ending transactions, transaction checks and the recall of scheduled messages. */
@NullMarked
package io.ternmq.grpc.transaction;

import org.jspecify.annotations.NullMarked;
