package io.ternmq.console;

import io.ternmq.http.page.Pages;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The console's files. All except the index page are served under a path with a content hash, so browsers cache them
 * indefinitely and never mix versions. Loaded on the first request. Thread-safe.
 */
public final class ConsolePages implements Pages {
    private static final String INDEX_PAGE = "index.html";
    /** This script must run before the page is first painted, so it is not loaded as a JavaScript module. */
    private static final String THEME_SCRIPT = "theme.js";

    private static final String PATH_PREFIX = "/console/";
    private static final int TAG_CHARS = 16;

    /** Relative to this package's resources. */
    static final List<String> FILES = List.of(
            "app.js",
            "console.css",
            "core/api.js",
            "core/editing.js",
            "core/load.js",
            "core/message.js",
            "core/names.js",
            "core/partition.js",
            "core/route.js",
            "core/session.js",
            "core/text.js",
            "pages/alerts.js",
            "pages/all.js",
            "pages/audit.js",
            "pages/clients.js",
            "pages/cluster.js",
            "pages/dead-letters.js",
            "pages/find.js",
            "pages/group.js",
            "pages/groups.js",
            "pages/message.js",
            "pages/messages.js",
            "pages/mqtt.js",
            "pages/overview.js",
            "pages/backups.js",
            "pages/schedules.js",
            "pages/settings.js",
            "pages/timed.js",
            "pages/topic.js",
            "pages/topics.js",
            "pages/transactions.js",
            "pages/users.js",
            "parts/basics.js",
            "parts/body.js",
            "parts/chart.js",
            "parts/dialog.js",
            "parts/export.js",
            "parts/fair-keys.js",
            "parts/filter.js",
            "parts/grants.js",
            "parts/jobs.js",
            "parts/login.js",
            "parts/problems.js",
            "parts/quotas.js",
            "parts/rates.js",
            "parts/search.js",
            "parts/send.js",
            "parts/storage.js",
            "parts/table.js",
            "tern.svg",
            "theme.js",
            "words/zh-problems.js",
            "words/zh-server.js",
            "words/zh-settings.js",
            "words/zh.js");

    /** Library files: the name that pages use, the WebJar, and the path in it. */
    private static final List<LibraryFile> LIBRARY_FILES = List.of(
            new LibraryFile("lib/vue.js", "vue", "dist/vue.runtime.esm-browser.prod.js"),
            new LibraryFile("lib/uplot.js", "uplot", "dist/uPlot.iife.min.js"),
            new LibraryFile("lib/uplot.css", "uplot", "dist/uPlot.min.css"));

    private static final Map<String, String> TYPES = Map.of(
            "html", "text/html; charset=utf-8",
            "css", "text/css; charset=utf-8",
            "js", "text/javascript; charset=utf-8",
            "svg", "image/svg+xml");

    private record LibraryFile(String name, String library, String path) {}

    private static final class Loaded {
        static final Map<String, File> FILES = load();
    }

    @Override
    public @Nullable File find(String path) {
        return path.equals("/") || path.startsWith(PATH_PREFIX) ? Loaded.FILES.get(path) : null;
    }

    private static Map<String, File> load() {
        Map<String, byte[]> contents = new LinkedHashMap<>();
        FILES.forEach(name -> contents.put(name, read(ConsolePages.class, name)));
        LIBRARY_FILES.forEach(file -> contents.put(file.name, read(file)));
        String tag = tag(contents);
        Map<String, File> files = new HashMap<>();
        contents.forEach(
                (name, bytes) -> files.put(PATH_PREFIX + tag + '/' + name, new File(type(name), bytes, tag, true)));
        byte[] indexPage = indexPage(PATH_PREFIX.substring(1) + tag + '/').getBytes(StandardCharsets.UTF_8);
        files.put("/", new File(type(INDEX_PAGE), indexPage, tag(Map.of(INDEX_PAGE, indexPage)), false));
        return files;
    }

    /** @param prefix the path prefix of the other files, relative to the page */
    private static String indexPage(String prefix) {
        String preloads = FILES.stream()
                .filter(name -> name.endsWith(".js") && !name.equals(THEME_SCRIPT))
                .map(name -> "<link rel=\"modulepreload\" href=\"" + prefix + name + "\">")
                .collect(Collectors.joining("\n"));
        return new String(read(ConsolePages.class, INDEX_PAGE), StandardCharsets.UTF_8)
                .replace("<!-- modules -->", preloads)
                .replace("{files}/", prefix);
    }

    private static byte[] read(LibraryFile file) {
        Properties about = new Properties();
        try (InputStream in =
                open(ConsolePages.class, "/META-INF/maven/org.webjars.npm/" + file.library + "/pom.properties")) {
            about.load(in);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return read(
                ConsolePages.class,
                "/META-INF/resources/webjars/" + file.library + '/' + about.getProperty("version") + '/' + file.path);
    }

    private static byte[] read(Class<?> anchor, String name) {
        try (InputStream in = open(anchor, name)) {
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static InputStream open(Class<?> anchor, String name) {
        InputStream in = anchor.getResourceAsStream(name);
        if (in == null) {
            throw new IllegalStateException("console: " + name + " is missing on the class path");
        }
        return in;
    }

    private static String type(String name) {
        return TYPES.getOrDefault(name.substring(name.lastIndexOf('.') + 1), "application/octet-stream");
    }

    private static String tag(Map<String, byte[]> contents) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            contents.forEach((name, bytes) -> {
                digest.update(name.getBytes(StandardCharsets.UTF_8));
                digest.update(bytes);
            });
            return HexFormat.of().formatHex(digest.digest()).substring(0, TAG_CHARS);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JVM has SHA-256", e);
        }
    }
}
