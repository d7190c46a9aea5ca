package io.ternmq.runtime.definition;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.definition.DefinitionSource;
import io.ternmq.admin.definition.References;
import io.ternmq.admin.text.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Adds users' files to a {@link DefinitionSource}. A method throws {@link AdminException}, with the file's name, if one is
 * unreadable or malformed. Not thread-safe.
 */
public final class DefinitionFiles {

    private static final Pattern FILE_NAME = Pattern.compile("(?i)[^.].*\\.(yaml|yml|json)");

    private final DefinitionSource source;
    private final YamlTrees yaml = new YamlTrees();

    /** Each file that a reference names is read once, so that all its uses agree. */
    private final Map<Path, String> referenced = new HashMap<>();

    public DefinitionFiles(DefinitionSource source) {
        this.source = source;
    }

    /** Reads a file, or the files of a directory that end in .yaml, .yml or .json, in the order of their names. */
    public void read(Path path, References.Lookup variables) {
        try {
            if (Files.isDirectory(path)) {
                filesOf(path).forEach(file -> read(file, variables));
            } else {
                parse(path.toString(), TextFile.read(path), path.resolveSibling(""), variables);
            }
        } catch (IOException unreadable) {
            throw invalid(path.toString(), unreadable.getMessage());
        }
    }

    private static List<Path> filesOf(Path directory) throws IOException {
        try (Stream<Path> all = Files.list(directory)) {
            List<Path> files = all.filter(file -> FILE_NAME
                                    .matcher(String.valueOf(file.getFileName()))
                                    .matches()
                            && !Files.isDirectory(file))
                    .sorted(Comparator.comparing(Path::toString))
                    .toList();
            if (files.isEmpty()) {
                throw new IOException("no files (expected: some that end in .yaml, .yml or .json)");
            }
            return files;
        }
    }

    /** @param directory where the relative paths of references begin */
    public void parse(String origin, String text, Path directory, References.Lookup variables) {
        List<Object> documents;
        try {
            documents = yaml.parse(TextFile.withoutMark(text));
        } catch (IllegalArgumentException malformed) {
            throw invalid(origin, malformed.getMessage());
        }
        if (documents.isEmpty()) { // a failed step of a pipeline can leave an empty file
            throw invalid(origin, "empty, or only comments (expected: definitions, or {} for none)");
        }
        var references = References.of(variables, name -> content(directory, name));
        documents.forEach(document -> source.add(origin, document, references));
    }

    private @Nullable String content(Path directory, String name) throws IOException {
        try {
            Path file = directory.resolve(name);
            if (!referenced.containsKey(file) && !Files.notExists(file)) {
                referenced.put(file, TextFile.read(file));
            }
            return referenced.get(file);
        } catch (InvalidPathException invalid) {
            throw new IOException(invalid.getReason(), invalid);
        }
    }

    private static AdminException invalid(String origin, @Nullable String problem) {
        return new AdminException(AdminException.Kind.INVALID, AdminException.INVALID_VALUE, origin + ": " + problem);
    }
}
