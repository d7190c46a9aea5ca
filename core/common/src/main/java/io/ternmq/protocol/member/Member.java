package io.ternmq.protocol.member;

import io.ternmq.protocol.access.Principal;

/**
 * A client in a group.
 *
 * @param clientId chosen by the client; unique within a group
 * @param language the client library's language, for display
 * @param version its protocol-specific version number
 * @param principal the authenticated user, who must be authorized for the group
 */
public record Member(String clientId, String language, int version, Connection connection, Principal principal) {}
