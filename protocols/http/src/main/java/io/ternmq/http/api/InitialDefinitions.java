package io.ternmq.http.api;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.DefinitionAdmin;
import io.ternmq.alert.Alerts;
import io.ternmq.broker.admin.AdminExecutor;
import io.ternmq.broker.schedule.ScheduleService;
import io.ternmq.http.call.Json;
import io.ternmq.http.call.ProblemException;
import io.ternmq.shard.command.RejectedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Seeds an empty server with the topics, groups, schedules and alerts of a file in the format of
 * {@code /api/v1/definitions}.
 */
public final class InitialDefinitions {
    private InitialDefinitions() {}

    /**
     * Imports the file unless the server already has an application topic or group.
     *
     * @return whether the file was imported
     * @throws IllegalArgumentException if the file is unreadable or invalid
     */
    public static boolean importIfEmpty(
            Path file, AdminExecutor adminExecutor, ScheduleService scheduleService, Alerts alerts) {
        if (!adminExecutor.callBlocking(
                adminService -> adminService.definitions().isEmpty())) {
            return false;
        }
        DefinitionResource definitions = new DefinitionResource(scheduleService, alerts);
        try {
            DefinitionResource.Document document =
                    Json.read(Files.readAllBytes(file), DefinitionResource.Document.class);
            DefinitionAdmin.Imported unused =
                    adminExecutor.callBlocking(adminService -> definitions.importDocument(adminService, document));
            return true;
        } catch (IOException e) {
            throw new IllegalArgumentException(file + ": " + e + " (expected: a readable file)", e);
        } catch (ProblemException | RejectedException | AdminException | IllegalArgumentException wrong) {
            throw new IllegalArgumentException(file + ": " + wrong.getMessage(), wrong);
        }
    }
}
