package io.ternmq.http.api;

import io.ternmq.admin.BackupAdmin.BackupStatus;
import io.ternmq.admin.BackupAdmin.BackupSummary;
import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.RequiredRole;
import io.ternmq.http.call.ResponseSchema;
import java.util.List;
import java.util.Map;

/** REST resource for the server's backups. The destination comes from the settings, never from a request. */
public final class BackupResource {
    private static final String BACKUPS = HttpCall.BASE + "/backups";
    private static final String STATUS = BACKUPS + "/status";

    private BackupResource() {}

    public static List<Operation> operations() {
        return List.of(
                Operation.get(BACKUPS, "Lists the backups at the server's backup.destination, newest first.")
                        .responds(
                                ResponseSchema.list(BackupSummary.class),
                                call -> call.respondSlowly(
                                        admin -> Map.of("items", admin.backups().list()))),
                Operation.get(STATUS, "Shows the last backup, and the progress or failure of the server's own.")
                        .returns(
                                BackupStatus.class,
                                (call, admin) -> admin.backups().status()),
                Operation.post(
                                BACKUPS,
                                "Starts a backup to the server's backup.destination, unless one is running. Poll the"
                                        + " status until it has ended.")
                        .requires(RequiredRole.ADMIN)
                        .audited()
                        .responds(
                                BackupStatus.class,
                                call -> call.execute(
                                        admin -> admin.backups().start(), status -> call.json(202, status))),
                Operation.post(BACKUPS + "/stop", "Stops the running backup. Earlier backups stay intact.")
                        .requires(RequiredRole.ADMIN)
                        .audited()
                        .returns(
                                BackupStatus.class,
                                (call, admin) -> admin.backups().stop()));
    }
}
