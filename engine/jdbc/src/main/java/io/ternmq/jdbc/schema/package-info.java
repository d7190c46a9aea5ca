/** The database tables and functions, as versioned scripts. Start at {@link io.ternmq.jdbc.schema.Schema}. */
@NullMarked
package io.ternmq.jdbc.schema;

import org.jspecify.annotations.NullMarked;
