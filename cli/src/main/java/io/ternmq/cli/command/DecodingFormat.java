package io.ternmq.cli.command;

import io.ternmq.TernMQException;
import io.ternmq.UnsupportedException;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.Capability;
import io.ternmq.admin.DecodedRecord;
import io.ternmq.admin.DecodedRecord.Outcome;
import io.ternmq.admin.MessageView;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.cli.client.CliConnection;
import io.ternmq.cli.terminal.OutputLines;
import io.ternmq.client.json.JsonText;
import io.ternmq.protocol.message.BinaryFields;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Formats messages, and lets the server decode those that were written with a schema. It connects only when it meets
 * such a message. Thread-safe.
 */
public final class DecodingFormat implements AutoCloseable {
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(20);

    /** Longer than the server waits for its registry, so that the reason for a failure is known by then. */
    private static final long WAIT_NS_MAX = TimeUnit.SECONDS.toNanos(7);

    private final CommandContext context;
    private final ServerOptions server;
    private boolean mayDecode;
    private @Nullable CliConnection connection;
    private @Nullable ServerAdmin admin;

    /** The messages of a batch have the same time. Not volatile, because any value is valid. */
    private Time lastTime = new Time(Instant.EPOCH);

    @SuppressWarnings("ArrayRecordComponent") // times are never compared
    private record Time(Instant stored, byte[] column) {
        Time(Instant stored) {
            this(stored, MessageFormat.timeColumn(stored));
        }
    }

    /** @param isRaw whether to decode nothing */
    public DecodingFormat(CommandContext context, ServerOptions server, boolean isRaw) {
        this.context = context;
        this.server = server;
        this.mayDecode = !isRaw;
    }

    public String json(MessageView message) {
        return JsonText.line(fields(message));
    }

    public String line(MessageView message, boolean hex) {
        var line = new OutputLines();
        addLine(line, MessageLine.of(message), hex);
        return line.toString();
    }

    /** Adds a line without its end. */
    public void addLine(OutputLines line, MessageLine message, boolean hex) {
        Time time = lastTime;
        if (!time.stored().equals(message.stored())) {
            time = new Time(message.stored());
            lastTime = time;
        }
        line.addNumber(message.partition())
                .addAscii('/')
                .addNumber(message.offset())
                .add(time.column());
        MessageFormat.addContent(line, message, hex, decodeKey(message.properties()), decode(message.body()));
    }

    public Map<String, Object> fields(MessageView message) {
        return MessageFormat.fields(message, decodeKey(message.properties()), decode(message.body()));
    }

    private DecodedRecord decodeKey(Map<String, String> properties) {
        byte[] key = properties.isEmpty() ? null : BinaryFields.keyOf(properties);
        return key == null ? DecodedRecord.PLAIN : decode(key);
    }

    public DecodedRecord decode(byte[] bytes) {
        int id = DecodedRecord.schemaIdOf(bytes);
        return id == 0 ? DecodedRecord.PLAIN : decode(bytes, id);
    }

    private synchronized DecodedRecord decode(byte[] bytes, int id) {
        if (!mayDecode || server.isDatabase()) {
            return DecodedRecord.PLAIN;
        }
        try {
            mayDecode = admin().capabilities().contains(Capability.SCHEMAS);
            if (!mayDecode) {
                return DecodedRecord.PLAIN;
            }
            return bytes.length > DecodedRecord.BYTES_MAX ? DecodedRecord.tooLarge(id) : await(bytes);
        } catch (UnsupportedException noAdminInterface) {
            mayDecode = false;
            return DecodedRecord.PLAIN;
        } catch (TernMQException | AdminException failure) {
            return DecodedRecord.failed(Outcome.UNAVAILABLE, id, String.valueOf(failure.getMessage()));
        }
    }

    private DecodedRecord await(byte[] bytes) {
        long startNs = context.nanoClock().nanoTime();
        DecodedRecord decoded = admin().messages().decode(bytes);
        while (decoded.outcome() == Outcome.PENDING && context.nanoClock().nanoTime() - startNs < WAIT_NS_MAX) {
            LockSupport.parkNanos(PAUSE_NS);
            decoded = admin().messages().decode(bytes);
        }
        return decoded;
    }

    private ServerAdmin admin() {
        if (admin == null && server.isHttp()) {
            admin = server.http(context).admin();
        } else if (admin == null) {
            connection = server.open(context);
            admin = connection.serverAdmin(server.timeout());
        }
        return admin;
    }

    @Override
    public synchronized void close() {
        mayDecode = false;
        if (connection != null) {
            connection.close();
        }
    }
}
