/** Maps messages to rows. Properties are stored as JSON, so that they can be inspected with SQL. */
@NullMarked
package io.ternmq.jdbc.message;

import org.jspecify.annotations.NullMarked;
