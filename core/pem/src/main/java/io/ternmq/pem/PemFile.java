package io.ternmq.pem;

import io.ternmq.admin.text.TextFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** A file and its PEM blocks. It may be in UTF-16, indented, or contain other text between the blocks. */
final class PemFile {
    private static final String BEGIN = "-----BEGIN";
    private static final int JKS_MAGIC = 0xFEEDFEED;
    private static final int JCEKS_MAGIC = 0xCECECECE;
    private static final Pattern BLOCK = Pattern.compile(BEGIN + "([^-]*)-*(.*?)-----END [^-]+-----", Pattern.DOTALL);

    private final Path path;
    private final byte[] bytes;
    private final List<Block> blocks = new ArrayList<>();

    /** @param body the lines between BEGIN and END: headers, if the block is encrypted, and Base64 */
    record Block(String label, String body) {
        boolean isEncrypted() {
            return label.startsWith("ENCRYPTED") || body.contains("DEK-Info");
        }

        /** @throws IllegalArgumentException if the block is not in Base64 */
        byte[] decode() {
            return Base64.getDecoder()
                    .decode(body.lines()
                            .filter(line -> !line.contains(":"))
                            .collect(Collectors.joining())
                            .replaceAll("\\s", ""));
        }
    }

    /** @throws GeneralSecurityException if a block is truncated */
    PemFile(Path path) throws IOException, GeneralSecurityException {
        this.path = path;
        this.bytes = read(path);
        rejectJavaKeyStore();
        String text = TextFile.decodeAscii(bytes)
                .lines()
                .map(String::strip)
                .map(line -> line.startsWith("#") ? "" : line)
                .collect(Collectors.joining("\n"));
        int begin = text.indexOf(BEGIN);
        while (begin >= 0) {
            int next = text.indexOf(BEGIN, begin + 1);
            Matcher block = BLOCK.matcher(text).region(begin, next < 0 ? text.length() : next);
            if (!block.lookingAt()) {
                long line = text.substring(0, begin + 1).lines().count();
                throw new GeneralSecurityException(
                        path + " is truncated: the block on line " + line + " has no END line");
            }
            blocks.add(new Block(block.group(1).strip(), block.group(2)));
            begin = next;
        }
    }

    private void rejectJavaKeyStore() throws GeneralSecurityException {
        int magic = bytes.length < Integer.BYTES ? 0 : ByteBuffer.wrap(bytes).getInt();
        if (magic == JKS_MAGIC || magic == JCEKS_MAGIC) {
            throw new GeneralSecurityException(path + " is a " + (magic == JKS_MAGIC ? "JKS" : "JCEKS")
                    + " key store (expected: PEM or PKCS#12). Convert a key with 'keytool -importkeystore -srckeystore "
                    + path + " -destkeystore key.p12 -deststoretype PKCS12', and trusted certificates with '"
                    + exportCommand() + "'");
        }
    }

    /** Returns the command that writes the certificates of a Java key store as PEM. */
    String exportCommand() {
        return "keytool -list -rfc -keystore " + path + " > authorities.pem";
    }

    static byte[] read(Path file) throws IOException {
        try {
            return Files.readAllBytes(file);
        } catch (IOException unreadable) {
            throw new IOException("cannot read '" + file + "': " + unreadable, unreadable);
        }
    }

    Path path() {
        return path;
    }

    byte[] bytes() {
        return bytes;
    }

    List<Block> blocks() {
        return blocks;
    }

    /** PKCS#12 is a sequence that starts with the version 3. */
    boolean isPkcs12() {
        try {
            return blocks.isEmpty() && Der.first(bytes).child(0).integer().intValue() == 3;
        } catch (IllegalArgumentException otherFormat) {
            return false;
        }
    }
}
