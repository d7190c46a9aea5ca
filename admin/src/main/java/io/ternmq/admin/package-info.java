/**
 * The admin interface and its records. Start at {@link io.ternmq.admin.ServerAdmin}.
 *
 * <p>If each shard reports a part of a record, that record has a {@code merge} method that combines the parts. After a
 * component is added to such a record, the code does not compile until {@code merge} handles the component.
 */
@NullMarked
package io.ternmq.admin;

import org.jspecify.annotations.NullMarked;
