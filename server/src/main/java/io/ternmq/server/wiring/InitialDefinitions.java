package io.ternmq.server.wiring;

import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.DefinitionAdmin.Kind;
import io.ternmq.admin.GroupAdmin;
import io.ternmq.admin.Page;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.admin.definition.ApplyOptions;
import io.ternmq.admin.definition.DefinitionPlan;
import io.ternmq.admin.definition.DefinitionSource;
import io.ternmq.protocol.attribute.TopicAttributeRules;
import io.ternmq.runtime.definition.DefinitionFiles;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.function.Consumer;

/** Seeds an empty server with the definitions of a file or a directory. */
public final class InitialDefinitions {

    private InitialDefinitions() {}

    /**
     * Imports the file, or applies it if it names an owner, unless the server already has an application topic or group.
     *
     * @throws IllegalArgumentException if the file is unreadable or invalid
     */
    static boolean importIfEmpty(Path file, ServerAdmin admin) {
        AdminAreas first = admin.shard(admin.shards().getFirst());
        Page.Request one = Page.Request.first(1);
        if (!first.groups().list("", GroupAdmin.Sort.NAME, one).items().isEmpty()
                || !first.topics()
                        .list(new TopicAdmin.Selection("", false), TopicAdmin.Sort.NAME, one)
                        .items()
                        .isEmpty()) {
            return false;
        }
        read(file, source -> {
            if (source.owner() == null) {
                var _ = source.document(EnumSet.allOf(Kind.class))
                        .load(first.definitions(), TopicAttributeRules.INSTANCE);
            } else {
                var _ = new DefinitionPlan(admin, TopicAttributeRules.INSTANCE, source, ApplyOptions.of(false))
                        .apply(0, _ -> {});
            }
        });
        return true;
    }

    /**
     * Checks that the file can be read and has the structure of a definitions document.
     *
     * @throws IllegalArgumentException if not
     */
    public static void check(Path file) {
        read(file, source -> {
            var _ = source.document(EnumSet.allOf(Kind.class));
        });
    }

    private static void read(Path file, Consumer<DefinitionSource> reader) {
        try {
            var source = new DefinitionSource();
            new DefinitionFiles(source).read(file, System::getenv);
            reader.accept(source);
        } catch (AdminException | IllegalArgumentException wrong) {
            String problem = String.valueOf(wrong.getMessage());
            throw new IllegalArgumentException(
                    problem.startsWith(file.toString()) ? problem : file + ": " + problem, wrong);
        }
    }
}
