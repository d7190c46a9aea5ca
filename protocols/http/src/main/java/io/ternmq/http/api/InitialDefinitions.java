package io.ternmq.http.api;

import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.GroupAdmin;
import io.ternmq.admin.Page;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.http.call.Json;
import io.ternmq.http.call.ProblemException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;

/**
 * Seeds an empty server with the topics, groups, schedules and alerts of a file in the format of
 * {@code /api/v1/definitions}.
 */
public final class InitialDefinitions {
    private InitialDefinitions() {}

    /**
     * Imports the file unless the server already has an application topic or group.
     *
     * @throws IllegalArgumentException if the file is unreadable or invalid
     */
    public static boolean importIfEmpty(Path file, AdminAreas admin) {
        Page.Request one = Page.Request.first(1);
        if (!admin.groups().list("", GroupAdmin.Sort.NAME, one).items().isEmpty()
                || !admin.topics()
                        .list(new TopicAdmin.Selection("", false), TopicAdmin.Sort.NAME, one)
                        .items()
                        .isEmpty()) {
            return false;
        }
        read(file, document -> {
            var _ = document.load(admin.definitions());
        });
        return true;
    }

    /**
     * Checks that the file can be read and has the structure of a definitions document.
     *
     * @throws IllegalArgumentException if not
     */
    public static void check(Path file) {
        read(file, document -> {});
    }

    private static void read(Path file, Consumer<DefinitionDocument> reader) {
        try {
            reader.accept(Json.read(Files.readAllBytes(file), DefinitionDocument.class));
        } catch (IOException e) {
            throw new IllegalArgumentException(file + ": " + e + " (expected: a readable file)", e);
        } catch (ProblemException | AdminException | IllegalArgumentException wrong) {
            throw new IllegalArgumentException(file + ": " + wrong.getMessage(), wrong);
        }
    }
}
