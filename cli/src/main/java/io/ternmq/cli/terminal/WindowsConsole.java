package io.ternmq.cli.terminal;

import java.io.File;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/** Detects a Windows console and its code page. The launcher script {@code tern.cmd} cannot detect a console. */
final class WindowsConsole {
    static final boolean IS_WINDOWS = File.separatorChar == '\\';

    private WindowsConsole() {}

    /** Returns whether standard input and output are a Windows console. */
    static boolean isAttached() {
        var console = IS_WINDOWS ? System.console() : null;
        if (console == null) {
            return false;
        }
        try { // Java 22 to 24 have a console even if the streams are redirected
            return (boolean) java.io.Console.class.getMethod("isTerminal").invoke(console);
        } catch (ReflectiveOperationException beforeJava22) {
            return true;
        }
    }

    /**
     * Returns the code page if the stream is a Windows console, otherwise UTF-8.
     *
     * @param stream {@code stdout} or {@code stderr}
     */
    static Charset charset(String stream) {
        if (!IS_WINDOWS) {
            return StandardCharsets.UTF_8;
        }
        String name = isAttached() ? System.getProperty(stream + ".encoding") : null;
        return name != null && Charset.isSupported(name) ? Charset.forName(name) : StandardCharsets.UTF_8;
    }
}
