/** Who a caller is and what it may do, and where users and their secrets are kept. */
@NullMarked
package io.ternmq.protocol.access;

import org.jspecify.annotations.NullMarked;
