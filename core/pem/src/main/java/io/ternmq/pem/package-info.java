/** Reads certificate and key files for servers and clients. Internal to TernMQ. */
@NullMarked
package io.ternmq.pem;

import org.jspecify.annotations.NullMarked;
