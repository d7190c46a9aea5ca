package io.ternmq.admin;

/** The transport security of the connection to a mail server. */
public enum MailSecurity {
    /** Upgraded to TLS after the greeting, as on port 587. */
    STARTTLS,
    /** Implicit TLS, as on port 465. */
    TLS,
    /** No encryption; for a server on the same machine. */
    NONE
}
