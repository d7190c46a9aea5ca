/** Verifies the tokens of an OpenID Connect provider, and keeps its keys current. */
@NullMarked
package io.ternmq.server.oidc;

import org.jspecify.annotations.NullMarked;
