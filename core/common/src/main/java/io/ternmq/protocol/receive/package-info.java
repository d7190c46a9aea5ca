/** What a consumer gets, and how it settles a lease. */
@NullMarked
package io.ternmq.protocol.receive;

import org.jspecify.annotations.NullMarked;
