/** Admin requests: creating, updating, listing and deleting topics and groups, statistics and offset resets. */
@NullMarked
package io.ternmq.remoting.admin;

import org.jspecify.annotations.NullMarked;
