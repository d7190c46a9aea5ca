package io.ternmq.http.call;

import io.ternmq.protocol.access.Principal;

/** The minimum role for calling an operation. The broker additionally checks permissions on topics and groups. */
public enum RequiredRole {
    /** No authentication. */
    NOTHING,
    /** Any authenticated user, or anyone if no users exist. */
    LOGIN,
    /** May read everything. */
    READER,
    /** May change everything except users. */
    OPERATOR,
    /** May also change users. */
    ADMIN;

    public void check(Principal principal) {
        switch (this) {
            case NOTHING -> {}
            case LOGIN -> principal.requireAuthenticated();
            case READER -> principal.requireRead();
            case OPERATOR -> principal.requireOperator();
            case ADMIN -> principal.requireAdmin();
        }
    }
}
