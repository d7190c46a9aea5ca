/**
 * The admin interface and its records. Start at {@link io.ternmq.admin.ServerAdmin}. A record that shards report in
 * parts has a {@code merge} method, so a new component does not compile until it is merged.
 */
@NullMarked
package io.ternmq.admin;

import org.jspecify.annotations.NullMarked;
