/** Gets tokens from an OpenID Connect provider, for the Java client, the command line and the console's sign-in. */
@NullMarked
package io.ternmq.client.oauth;

import org.jspecify.annotations.NullMarked;
