/** What grants allow of the admin operations that a role allows on every topic and group. */
@NullMarked
package io.ternmq.node.admin.grant;

import org.jspecify.annotations.NullMarked;
