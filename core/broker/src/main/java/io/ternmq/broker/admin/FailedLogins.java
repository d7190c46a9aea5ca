package io.ternmq.broker.admin;

import io.ternmq.broker.account.LoginThrottle;
import java.util.Map;

/** Writes failed logins to the audit log, aggregated by address and user name. */
public final class FailedLogins {
    /** The reporting interval. */
    public static final long EVERY_MS = 10_000;

    /** The limit on entries per report, so that an attacker who guesses names cannot fill the disk. */
    private static final int LINES_MAX = 20;

    private FailedLogins() {}

    /** Writes the failures since the previous call. */
    public static void report(AdminService adminService) {
        int lines = 0;
        for (LoginThrottle.Failure failure : adminService.failedLogins()) {
            if (lines++ < LINES_MAX) {
                adminService.appendAudit(
                        "login failed",
                        failure.name(),
                        AuditText.address(failure.address()),
                        Map.of("count", Integer.toString(failure.count())));
            }
        }
    }
}
