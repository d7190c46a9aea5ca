/** HTTP access control: rejects cross-site requests, and requires authentication from remote clients. */
@NullMarked
package io.ternmq.http.auth;

import org.jspecify.annotations.NullMarked;
