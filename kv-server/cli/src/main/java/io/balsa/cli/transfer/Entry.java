package io.balsa.cli.transfer;

import io.balsa.cli.support.Table;
import io.balsa.client.Key;
import java.io.IOException;

/**
 * A key and its value in an imported file.
 *
 * @param leased whether the key had a lease or session in the source system
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
record Entry(Position position, byte[] key, byte[] value, boolean leased) {
    private static final int SHOWN_CHARS_MAX = 100;

    /**
     * The place of an entry in its file. The number matters because etcdctl prints all entries on one line.
     *
     * @param number counted from 1
     */
    record Position(int line, int number) {
        @Override
        public String toString() {
            return "line " + line + " (entry " + number + ")";
        }
    }

    /** Receives entries in file order. */
    interface Sink {
        void accept(Entry entry) throws IOException;
    }

    /** Returns the key for display, in hexadecimal if it is not valid UTF-8. */
    String keyText() {
        return key.length == 0 ? "" : Key.of(key).toString();
    }

    /** Returns the position and the key, shortened and without control characters, for messages. */
    String describe() {
        return position + ", key '" + Table.cell(keyText(), SHOWN_CHARS_MAX) + "'";
    }
}
