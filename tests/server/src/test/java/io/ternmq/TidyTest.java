package io.ternmq;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Habits that only the source text shows, checked so that reviews can be about design. */
class TidyTest {
    private static final Path ROOT = Path.of("").toAbsolutePath().getParent().getParent();
    private static final List<Path> SOURCES = files(ROOT, ".java");

    // Put together here, so that this file does not find itself.
    private static final Pattern LATER = Pattern.compile("\\b(TO" + "DO|FIX" + "ME|XX" + "X:)");
    private static final Pattern SLEEP = Pattern.compile("\\bThread\\.sle" + "ep\\(");
    private static final Pattern DISABLED = Pattern.compile("@Dis" + "abled\\b");
    private static final Pattern ENCODED_FIELD = Pattern.compile(
            "__TERN_|PropertyNames\\.(BINARY_KEY|BINARY_HEADERS|NULL_BODY|EMPTY_BODY|ORDERED_BY_KEY|\\*)");
    private static final Pattern CODEC =
            Pattern.compile("/io/ternmq/(protocol/(message|batch)/|engine/BinaryProperties)");
    private static final Pattern PUBLIC_TYPE = Pattern.compile(
            "^public (?:(?:static|final|abstract|sealed|non-sealed) )*(?:class|record|interface|@interface|enum) ",
            Pattern.MULTILINE);
    private static final Pattern JAVA_IMPORT =
            Pattern.compile("^import (?:static )?io\\.ternmq[a-z0-9.]*\\.([A-Z]\\w*)", Pattern.MULTILINE);
    private static final Pattern SCRIPT_IMPORT = Pattern.compile("\\bfrom '(\\.[^']*\\.js)'");
    private static final Pattern DOCUMENTED = Pattern.compile("\\*/\\s*(?:@[^\\n]*\\s*)*$");

    @Test
    void everyPackageSaysWhatItIsForAndIsNullMarked() {
        List<Path> silent = sources(TidyTest::isMain)
                .map(Path::getParent)
                .distinct()
                .filter(folder -> !opensWell(folder.resolve("package-info.java")))
                .toList();
        assertThat(silent)
                .as("packages whose package-info.java lacks its Javadoc or @NullMarked")
                .isEmpty();
    }

    @Test
    void everyPublicTypeHasJavadoc() {
        assertThat(sources(TidyTest::isMain).filter(file -> hasBarePublicType(text(file))))
                .as("files with a public type without Javadoc")
                .isEmpty();
    }

    @Test
    void noTwoMainClassesShareAName() {
        assertThat(sources(TidyTest::isMain)
                        .filter(file -> !file.startsWith(ROOT.resolve("examples")))
                        .map(file -> file.getFileName().toString())
                        .filter(name -> !name.equals("package-info.java")))
                .doesNotHaveDuplicates();
    }

    @Test
    void nothingIsLeftForLater() {
        assertThat(sources(file -> true)
                        .filter(file -> LATER.matcher(text(file)).find()))
                .isEmpty();
    }

    @Test
    void testsNeitherSleepNorAreSwitchedOff() {
        assertThat(sources(TidyTest::isTest)
                        .filter(file -> SLEEP.matcher(text(file)).find()
                                || DISABLED.matcher(text(file)).find()))
                .isEmpty();
    }

    /** The compiler inlines these constants, so only the sources show their users. */
    @Test
    void onlyCodecsNameThePropertiesThatHoldBinaryFields() {
        assertThat(sources(TidyTest::isMain)
                        .filter(file -> !CODEC.matcher(file.toUri().getPath()).find())
                        .filter(file -> ENCODED_FIELD.matcher(text(file)).find()))
                .as("files that should use BinaryFields instead")
                .isEmpty();
    }

    /** A class's simple name identifies it, as {@link #noTwoMainClassesShareAName} checks. */
    @Test
    void noTwoClassesImportEachOther() {
        Map<String, List<String>> imports = new HashMap<>();
        sources(TidyTest::isMain)
                .filter(file -> !file.startsWith(ROOT.resolve("examples")))
                .forEach(file -> imports.put(
                        file.getFileName().toString().replace(".java", ""),
                        imported(JAVA_IMPORT, file).toList()));
        assertThat(mutual(imports)).isEmpty();
    }

    @Test
    void noTwoScriptsOfTheConsoleImportEachOther() {
        Map<Path, List<Path>> imports = new HashMap<>();
        for (Path file : files(ROOT.resolve("console/ui/src/main"), ".js")) {
            imports.put(
                    file,
                    imported(SCRIPT_IMPORT, file)
                            .map(name -> file.resolveSibling(name).normalize())
                            .toList());
        }
        assertThat(mutual(imports)).isEmpty();
    }

    private static Stream<String> imported(Pattern statement, Path file) {
        return statement.matcher(text(file)).results().map(match -> match.group(1));
    }

    private static <F> Stream<String> mutual(Map<F, List<F>> imports) {
        assertThat(imports.values()).anyMatch(imported -> imported.stream().anyMatch(imports::containsKey));
        return imports.keySet().stream()
                .flatMap(file -> imports.get(file).stream()
                        .filter(other -> !other.equals(file)
                                && imports.getOrDefault(other, List.of()).contains(file))
                        .map(other -> file + " imports " + other));
    }

    private static boolean isMain(Path file) {
        return file.toString().contains("/src/main/java/") && !file.endsWith("module-info.java");
    }

    private static boolean isTest(Path file) {
        return file.toString().contains("/src/test/java/");
    }

    private static Stream<Path> sources(Predicate<Path> which) {
        return SOURCES.stream().filter(which);
    }

    /** Does not enter {@code target}, where the tests of other modules delete files at the same time. */
    private static List<Path> files(Path path, String suffix) {
        if (!Files.isDirectory(path)) {
            return path.toString().endsWith(suffix) ? List.of(path) : List.of();
        }
        try (Stream<Path> entries = Files.list(path)) {
            return entries.filter(entry -> !entry.endsWith("target"))
                    .filter(entry -> !entry.getFileName().toString().startsWith("."))
                    .flatMap(entry -> files(entry, suffix).stream())
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean opensWell(Path packageInfo) {
        if (!Files.exists(packageInfo)) {
            return false;
        }
        String text = text(packageInfo);
        return text.startsWith("/**") && text.contains("@NullMarked");
    }

    private static boolean hasBarePublicType(String text) {
        var type = PUBLIC_TYPE.matcher(text);
        return type.find()
                && !DOCUMENTED.matcher(text.substring(0, type.start())).find();
    }

    private static String text(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
