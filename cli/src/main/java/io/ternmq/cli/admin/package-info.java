/** The admin interface of a server in another process. Start at {@link io.ternmq.cli.admin.RemoteAdmin}. */
@NullMarked
package io.ternmq.cli.admin;

import org.jspecify.annotations.NullMarked;
