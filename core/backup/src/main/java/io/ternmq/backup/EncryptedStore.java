package io.ternmq.backup;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Encrypts another store's files if the destination names a key, and rejects a destination whose backups need another
 * key or none. An encrypted file's name ends with {@code .KEY-ID.aes}. So a wrong key is never mistaken for corruption,
 * and older versions neither read nor prune these files. Not thread-safe.
 */
final class EncryptedStore implements BackupStore {
    static final String PARAMETER = "encryption-key";

    private static final Pattern KEY_FILE = Pattern.compile("([?&])" + PARAMETER + "=([^&]+)(&?)");
    private static final Pattern ANY_PARAMETER = Pattern.compile("[?&][\\w-]+=");
    private static final Pattern MANIFEST = Pattern.compile("backup-\\w+\\.manifest(?:\\.([0-9a-f]{8})\\.aes)?");

    private final BackupStore files;
    private final @Nullable Path keyFile;
    private @Nullable BackupKey key;

    private EncryptedStore(BackupStore files, @Nullable Path keyFile) {
        this.files = files;
        this.keyFile = keyFile;
    }

    /** @param open opens the destination without its key */
    static BackupStore of(String destination, Function<String, BackupStore> open) {
        Matcher named = KEY_FILE.matcher(destination);
        Path keyFile = null;
        String rest = destination;
        if (named.find()) {
            keyFile = Path.of(named.group(2));
            rest = destination.substring(0, named.start())
                    + (named.group(3).isEmpty() ? "" : named.group(1))
                    + destination.substring(named.end());
        }
        // A misspelled parameter would become part of a directory's name, and the backup would not be encrypted.
        if (!rest.contains("://") && ANY_PARAMETER.matcher(rest).find()) {
            throw new IllegalArgumentException(
                    "destination: a directory with an unknown parameter (expected: DIRECTORY?" + PARAMETER + "=FILE)");
        }
        return new EncryptedStore(open.apply(rest), keyFile);
    }

    private @Nullable BackupKey key() throws IOException {
        if (key == null && keyFile != null) {
            key = BackupKey.read(keyFile);
        }
        return key;
    }

    private String suffix() throws IOException {
        BackupKey own = key();
        return own == null ? "" : "." + own.id() + ".aes";
    }

    @Override
    public boolean isEncrypted() {
        return keyFile != null;
    }

    @Override
    public String location() {
        return files.location();
    }

    @Override
    public Closeable lock() throws IOException {
        return lock(Claim.ANONYMOUS);
    }

    @Override
    public Closeable lock(Claim claim) throws IOException {
        var _ = key(); // fails before a directory is created
        return files.lock(claim);
    }

    @Override
    public Map<String, Long> list(String prefix) throws IOException {
        String suffix = suffix();
        Map<String, Long> sizes = new HashMap<>();
        for (Map.Entry<String, Long> file : files.list(prefix).entrySet()) {
            String name = file.getKey();
            requireOwnKey(name);
            if (name.endsWith(suffix)) {
                sizes.put(
                        name.substring(0, name.length() - suffix.length()),
                        suffix.isEmpty() ? file.getValue() : BackupKey.plainBytes(file.getValue()));
            }
        }
        return sizes;
    }

    private void requireOwnKey(String name) throws IOException {
        Matcher manifest = MANIFEST.matcher(name);
        if (!manifest.matches()) {
            return;
        }
        BackupKey own = key();
        String needed = manifest.group(1);
        if (own == null && needed != null) {
            throw new IOException("the backups in " + location() + " are encrypted; add the parameter " + PARAMETER
                    + "=FILE to the destination");
        }
        if (own != null && needed == null) {
            throw new IOException("the backups in " + location() + " are not encrypted; read them without " + PARAMETER
                    + ", and write encrypted backups to a new destination");
        }
        if (own != null && !own.id().equals(needed)) {
            throw new IOException("the backups in " + location() + " are encrypted with the key " + needed + ", but "
                    + keyFile + " holds the key " + own.id() + "; use their key, or a new destination for a new key");
        }
    }

    /** The suffix changes the order only of two names of which one begins with the other, and no series has those. */
    @Override
    public List<String> namesAfter(String prefix, String after, int countMax) throws IOException {
        String suffix = suffix();
        List<String> names = new ArrayList<>();
        String last = after;
        while (names.size() < countMax) {
            // One more, because the stored name of `after` sorts after it.
            int wanted = (int) Math.min(Integer.MAX_VALUE, countMax - names.size() + 1L);
            List<String> page = files.namesAfter(prefix, last, wanted);
            for (String name : page) {
                requireOwnKey(name);
                if (name.endsWith(suffix) && !name.equals(after + suffix) && names.size() < countMax) {
                    names.add(name.substring(0, name.length() - suffix.length()));
                }
                last = name;
            }
            if (page.size() < wanted) {
                break;
            }
        }
        return names;
    }

    @Override
    public boolean exists(String name) throws IOException {
        return files.exists(name + suffix());
    }

    @Override
    public byte[] get(String name, int bytesMax) throws IOException {
        BackupKey own = key();
        return own == null
                ? files.get(name, bytesMax)
                : own.open(name, files.get(name + suffix(), BackupKey.sealedBytes(bytesMax)));
    }

    @Override
    public void put(String name, byte[] bytes, int length) throws IOException {
        BackupKey own = key();
        byte[] stored = own == null ? bytes : own.seal(name, bytes, length);
        files.put(name + suffix(), stored, own == null ? length : stored.length);
    }

    @Override
    public boolean create(String name, byte[] bytes) throws IOException {
        BackupKey own = key();
        return files.create(name + suffix(), own == null ? bytes : own.seal(name, bytes, bytes.length));
    }

    @Override
    public void delete(Collection<String> names) throws IOException {
        List<String> stored = new ArrayList<>();
        for (String name : names) {
            stored.add(name + suffix());
        }
        files.delete(stored);
    }
}
