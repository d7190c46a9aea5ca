package io.ternmq.client.wire;

import io.ternmq.BusyException;
import io.ternmq.InvalidRequestException;
import io.ternmq.OutcomeUnknownException;
import io.ternmq.TernMQException;
import io.ternmq.UnavailableException;
import io.ternmq.UnsupportedException;
import io.ternmq.pem.CertificateFailure;
import io.ternmq.protocol.remoting.HostPort;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.ResponseCode;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Maps error responses and network failures to the API's exceptions. */
public final class WireErrors {

    private WireErrors() {}

    /**
     * Maps an error response to an exception.
     *
     * @param what the operation; it follows the word "cannot" in the error message
     */
    public static TernMQException rejected(String what, RemotingFrame response) {
        String message = "cannot " + what + ": " + firstLine(response.remark()) + " (code " + response.code() + ')';
        if (isTokenExpired(response)) {
            return new UnavailableException(message);
        }
        return switch (response.code()) {
            case ResponseCode.SYSTEM_BUSY, ResponseCode.FLOW_CONTROL, ResponseCode.POLLING_FULL ->
                new BusyException(message);
            case ResponseCode.MESSAGE_ILLEGAL,
                    ResponseCode.NO_PERMISSION,
                    ResponseCode.TOPIC_NOT_EXIST,
                    ResponseCode.INVALID_PARAMETER,
                    ResponseCode.SUBSCRIPTION_PARSE_FAILED,
                    ResponseCode.SUBSCRIPTION_NOT_EXIST,
                    ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST,
                    ResponseCode.ILLEGAL_OPERATION -> new InvalidRequestException(message);
            case ResponseCode.REQUEST_CODE_NOT_SUPPORTED, ResponseCode.VERSION_NOT_SUPPORTED ->
                new UnsupportedException(message);
            case ResponseCode.FLUSH_DISK_TIMEOUT, ResponseCode.FLUSH_SLAVE_TIMEOUT, ResponseCode.SLAVE_NOT_AVAILABLE ->
                new OutcomeUnknownException(message);
            default -> new UnavailableException(message);
        };
    }

    /**
     * Like {@link #rejected}, for a request that changes state. Servers respond with a system error if they cannot tell
     * whether the change was stored, for example because the leader changed before the commit.
     */
    public static TernMQException changeFailed(String what, RemotingFrame response) {
        TernMQException failure = rejected(what, response);
        return response.code() == ResponseCode.SYSTEM_ERROR
                ? new OutcomeUnknownException(String.valueOf(failure.getMessage()))
                : failure;
    }

    /** Returns whether the request failed only for want of a new token, so that it is worth repeating. */
    public static boolean isTokenExpired(RemotingFrame response) {
        return response.code() == ResponseCode.NO_PERMISSION
                && String.valueOf(response.remark()).startsWith("token: expired");
    }

    /** Returns whether the server closed the connection before it responded. */
    public static boolean isClosedByServer(TernMQException failure) {
        return String.valueOf(failure.getMessage()).endsWith(ServerConnection.CLOSED_BY_SERVER);
    }

    /** RocketMQ's brokers append a stack trace to the remark. */
    private static String firstLine(@Nullable String remark) {
        return remark == null
                ? "rejected"
                : remark.lines()
                        .filter(line -> !line.isBlank())
                        .findFirst()
                        .map(String::strip)
                        .orElse("rejected");
    }

    public static Throwable cause(Throwable failure) {
        Throwable cause = failure.getCause();
        return failure instanceof CompletionException && cause != null ? cause : failure;
    }

    /** Returns the exception for a request that was written but got no response. */
    static TernMQException noResponse(Request request, HostPort address, String why, @Nullable Throwable cause) {
        String message = "cannot " + request.description() + ": " + address + ' ' + why
                + CertificateFailure.of(cause).map(failure -> ": " + failure).orElse("");
        return request.isChange()
                ? new OutcomeUnknownException(message, cause)
                : new UnavailableException(message, cause);
    }

    /** Returns the exception for a request that was never written. */
    static TernMQException unreachable(Request request, HostPort address, @Nullable Throwable cause) {
        String why = cause == null || cause.getMessage() == null ? "" : ": " + reason(cause, cause.getMessage());
        String hint = "";
        Optional<CertificateFailure> certificate = CertificateFailure.of(cause);
        if (certificate.isPresent()) {
            why = ": " + certificate.get();
        } else if (cause instanceof SSLException) {
            hint = " (does the server speak TLS there, and does this client trust its certificate?"
                    + " A port that has reached connection.count-max closes new connections too; see the health over HTTP)";
        } else if (!(cause instanceof UnknownHostException)) {
            hint = " (is a server running there?)";
        }
        return new UnavailableException(
                "cannot " + request.description() + ": cannot connect to " + address + why + hint, cause);
    }

    /** Extracts the operating system's error text, without the address and the system call. */
    private static String reason(Throwable cause, String message) {
        if (cause instanceof UnknownHostException) {
            return "there is no host of this name";
        }
        if (!(cause instanceof ConnectException)) {
            return message;
        }
        int address = message.lastIndexOf(": /");
        String rest = address < 0 ? message : message.substring(0, address);
        return rest.substring(rest.lastIndexOf(": ") + 1).strip();
    }
}
