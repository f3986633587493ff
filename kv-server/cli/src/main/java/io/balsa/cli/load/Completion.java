package io.balsa.cli.load;

/** Receives the outcome of one operation, on any thread. */
public interface Completion {
    void done();

    /** The system responded normally, but the operation's condition did not hold. */
    void conflict();

    /** The operation failed. Failures are grouped by {@code reason}, so it should have few distinct values. */
    void failed(String reason);
}
