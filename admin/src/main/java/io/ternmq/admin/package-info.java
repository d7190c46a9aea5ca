/**
 * The admin interface and its records. Start at {@link io.ternmq.admin.ServerAdmin}.
 *
 * <p>Some records combine data from several shards in a {@code merge} method. If you add a component to such a record,
 * the compiler makes you handle it in {@code merge}.
 */
@NullMarked
package io.ternmq.admin;

import org.jspecify.annotations.NullMarked;
