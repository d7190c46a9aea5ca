package io.ternmq.http.call;

/** Ends a request with a problem response. This is an expected outcome, so it has no stack trace. */
public final class ProblemException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private final transient Problem problem;

    public ProblemException(Problem problem) {
        super(problem.detail(), null, false, false);
        this.problem = problem;
    }

    public static ProblemException invalid(String field, String value, String expected) {
        return new ProblemException(Problem.invalidValue(field, value, expected));
    }

    public static ProblemException tooLarge(String detail) {
        return new ProblemException(Problem.of(413, "too-large", "The request is too large", detail));
    }

    public Problem problem() {
        return problem;
    }
}
