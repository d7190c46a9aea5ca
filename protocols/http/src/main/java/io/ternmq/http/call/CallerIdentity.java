package io.ternmq.http.call;

import io.ternmq.protocol.access.Principal;
import java.util.function.Supplier;

/**
 * The caller of an HTTP request.
 *
 * @param principal supplies the current principal, because permissions can change during an event stream
 * @param name the name for the audit log; empty if anonymous
 */
public record CallerIdentity(Supplier<Principal> principal, String name) {}
