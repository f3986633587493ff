package io.balsa.cli.transfer;

/** Reports a problem in an imported file. The message does not include the file's name. */
final class InvalidFileException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    InvalidFileException(String message) {
        super(message);
    }
}
