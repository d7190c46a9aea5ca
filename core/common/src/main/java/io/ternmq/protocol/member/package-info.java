/** A connected client as a member of groups. */
@NullMarked
package io.ternmq.protocol.member;

import org.jspecify.annotations.NullMarked;
