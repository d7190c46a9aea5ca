package io.ternmq.server.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.ternmq.backup.standby.StandbyDirectory;
import io.ternmq.client.json.JsonObject;
import io.ternmq.client.json.JsonText;
import io.ternmq.log.DataFormat;
import io.ternmq.log.storage.DiskDirectory;
import io.ternmq.protocol.file.OwnerOnly;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.agrona.CloseHelper;

/**
 * Carries a command to the standby that runs in a data directory. A standby serves no users, and their store may be at
 * the lost site. So it listens on loopback, and writes the port and a secret into its directory: the right to promote
 * is the right to read the directory, which holds all data anyway. A request and its response are one line each.
 * Thread-safe.
 */
final class StandbyControl implements Closeable {
    static final String STATUS = "STATUS";

    private static final String LOCK = "lock";
    private static final String FILE = "control";
    private static final Pattern ADDRESS = Pattern.compile("(\\d{5}) ([0-9a-f-]{36})\n");
    private static final String GREETING = "tern standby";
    private static final String ERROR = "error";
    private static final int REQUEST_BYTES_MAX = 64;
    private static final int CONNECTIONS_MAX = 32;
    private static final int GREETING_MS_MAX = 10_000;

    private final Closeable lock;
    private final ServerSocket listener;
    private final String secret = UUID.randomUUID().toString();
    private final Semaphore connections = new Semaphore(CONNECTIONS_MAX);
    private final Executor threads;

    private StandbyControl(Closeable lock, ServerSocket listener, Executor threads) {
        this.lock = lock;
        this.listener = listener;
        this.threads = threads;
    }

    /**
     * Makes this process the one that responds.
     *
     * @param handler gets {@link #STATUS} or the mode of a promotion, and may block
     */
    static StandbyControl listen(Path data, Executor threads, Function<String, Map<String, Object>> handler)
            throws IOException {
        Path directory = StandbyDirectory.work(data);
        Closeable lock = DiskDirectory.open(directory).lock(LOCK);
        ServerSocket listener = null;
        try {
            listener = new ServerSocket(0, CONNECTIONS_MAX, InetAddress.getLoopbackAddress());
            var control = new StandbyControl(lock, listener, threads);
            // The length never changes, so a standby can overwrite the file on a full disk.
            try (FileChannel file = OwnerOnly.open(directory.resolve(FILE), Set.of(CREATE, WRITE))) {
                file.write(US_ASCII.encode(
                        String.format(Locale.ROOT, "%05d %s\n", listener.getLocalPort(), control.secret)));
            }
            threads.execute(() -> control.accept(handler));
            return control;
        } catch (IOException e) {
            CloseHelper.quietCloseAll(listener, lock);
            throw e;
        }
    }

    private void accept(Function<String, Map<String, Object>> handler) {
        while (!listener.isClosed()) {
            try {
                Socket client = listener.accept();
                if (connections.tryAcquire()) {
                    threads.execute(() -> serve(client, handler));
                } else {
                    client.close();
                }
            } catch (IOException closed) {
                // The loop's condition ends it.
            }
        }
    }

    private void serve(Socket client, Function<String, Map<String, Object>> handler) {
        try (client) {
            client.setSoTimeout(GREETING_MS_MAX);
            client.getOutputStream().write((GREETING + "\n").getBytes(UTF_8));
            String[] words = new String(client.getInputStream().readNBytes(REQUEST_BYTES_MAX), UTF_8).split(" ", 2);
            if (words.length == 2 && MessageDigest.isEqual(words[0].getBytes(UTF_8), secret.getBytes(UTF_8))) {
                client.getOutputStream().write(respond(words[1], handler).getBytes(UTF_8));
            }
        } catch (IOException gone) {
            // A promotion continues without its command.
        } finally {
            connections.release();
        }
    }

    private static String respond(String action, Function<String, Map<String, Object>> handler) {
        try {
            return JsonText.line(handler.apply(action));
        } catch (RuntimeException e) {
            Throwable cause = e instanceof CompletionException && e.getCause() != null ? e.getCause() : e;
            return JsonText.line(Map.of(ERROR, String.valueOf(cause.getMessage())));
        }
    }

    /** Returns the standby's response, which is a JSON object. Waits for as long as the standby runs. */
    static String call(Path data, String action) throws IOException {
        if (!Files.exists(data.resolve(DataFormat.FOLLOWING))) {
            throw new IOException(data + " is already promoted, or was never a standby (expected: the --data of a"
                    + " running 'tern server --standby')");
        }
        try (var socket = new Socket()) {
            BufferedReader in = connect(data, socket, action);
            String json = in.readLine();
            if (json == null) {
                throw new IOException("the standby has stopped; see its log. Start it again with the same flags, and"
                        + " repeat the command if it is still a standby");
            }
            String error = JsonObject.read(json).text(ERROR, "");
            if (!error.isEmpty()) {
                throw new IOException(error);
            }
            return json;
        }
    }

    /** The greeting tells the standby from a program that has got the port of a stopped one. */
    private static BufferedReader connect(Path data, Socket socket, String action) throws IOException {
        try {
            Matcher address =
                    ADDRESS.matcher(Files.readString(StandbyDirectory.work(data).resolve(FILE), ISO_8859_1));
            if (address.matches()) {
                socket.connect(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(address.group(1))));
                socket.setSoTimeout(GREETING_MS_MAX);
                var in = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
                if (GREETING.equals(in.readLine())) {
                    socket.getOutputStream().write((address.group(2) + " " + action).getBytes(UTF_8));
                    socket.shutdownOutput();
                    socket.setSoTimeout(0);
                    return in;
                }
            }
        } catch (NoSuchFileException | SocketException | SocketTimeoutException stopped) {
            // The error below covers it.
        }
        throw new IOException("the standby in " + data + " is not running; start it with 'tern server --standby'. If it"
                + " runs in a container, run this command in that container");
    }

    /** Lets the responses in flight end first, because the process may exit next. */
    @Override
    public void close() throws IOException {
        try (lock) {
            listener.close();
            var _ = connections.tryAcquire(CONNECTIONS_MAX, 1, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
