/** Transactional messages: commit, rollback and the broker's transaction checks. */
@NullMarked
package io.ternmq.client.transaction;

import org.jspecify.annotations.NullMarked;
