package io.ternmq.admin;

import java.util.List;

/**
 * The login of an admin call.
 *
 * @param users those whose role and grants the caller has, its own first; empty if it has not logged in as a user
 * @param credentials which of its user's {@code password} and {@code secret} cannot change without ending the login
 * @param isAnonymous whether the caller has access only because logins are off
 */
public record CallerView(List<String> users, Role role, List<String> credentials, boolean isAnonymous) {}
