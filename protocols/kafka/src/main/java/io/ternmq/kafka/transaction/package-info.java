/** The APIs of producer ids and transactions. */
@NullMarked
package io.ternmq.kafka.transaction;

import org.jspecify.annotations.NullMarked;
