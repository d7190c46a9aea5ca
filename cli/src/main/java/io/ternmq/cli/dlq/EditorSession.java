package io.ternmq.cli.dlq;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;

final class EditorSession {

    private static final boolean IS_WINDOWS = File.separatorChar == '\\';
    private static final String DEFAULT_EDITOR = IS_WINDOWS ? "notepad" : "vi";

    private EditorSession() {}

    /**
     * Opens the editor and waits until it exits.
     *
     * @return the edited text; if the editor added a trailing newline, that newline is removed
     * @throws IOException if the editor is missing or fails
     */
    static byte[] edit(byte[] text, Map<String, String> environment) throws IOException {
        String editor = environment.getOrDefault("VISUAL", environment.getOrDefault("EDITOR", DEFAULT_EDITOR));
        Path file = Files.createTempFile("tern-", ".txt");
        try {
            Files.write(file, text);
            Process process = shellCommand(editor, file).inheritIO().start();
            int status = process.waitFor();
            if (status != 0) {
                throw new IOException("editor '" + editor + "' ended with " + status
                        + " (expected: 0; set EDITOR, or use --body or --file)");
            }
            return withoutAddedLineEnd(text, Files.readAllBytes(file));
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while the editor was open", stopped);
        } finally {
            Files.delete(file);
        }
    }

    /** Uses a shell, because the editor may include options. */
    private static ProcessBuilder shellCommand(String editor, Path file) {
        if (!IS_WINDOWS) {
            return new ProcessBuilder("sh", "-c", editor + " \"$1\"", "sh", file.toString());
        }
        // The path is passed in a variable, because Java would add quotes that cmd.exe does not understand.
        var command = new ProcessBuilder("cmd.exe", "/d", "/c", "%TERN_EDIT%");
        command.environment().put("TERN_EDIT", editor + " \"" + file + "\"");
        return command;
    }

    static byte[] withoutAddedLineEnd(byte[] before, byte[] after) {
        boolean added = endsLine(after) && !endsLine(before);
        int lineEndBytes = IS_WINDOWS && after.length > 1 && after[after.length - 2] == '\r' ? 2 : 1;
        return added ? Arrays.copyOf(after, after.length - lineEndBytes) : after;
    }

    private static boolean endsLine(byte[] text) {
        return text.length > 0 && text[text.length - 1] == '\n';
    }
}
