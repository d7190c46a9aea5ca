/**
 * Decrypts private keys and generates certificates with Bouncy Castle. The build relocates that library into this
 * module's jar, so no public signature may name its types.
 */
@NullMarked
package io.ternmq.pki;

import org.jspecify.annotations.NullMarked;
