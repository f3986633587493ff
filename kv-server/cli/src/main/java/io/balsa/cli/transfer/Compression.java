package io.balsa.cli.transfer;

import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.util.HexFormat;
import java.util.List;

/** A compressed file format, recognized by its first bytes so that an import can name it. */
record Compression(String name, String magicHex, String decompressor) {
    private static final int MAGIC_BYTES_MAX = 4;
    private static final List<Compression> KNOWN = List.of(
            new Compression("gzip", "1f8b", "gzip -dc"),
            new Compression("zstd", "28b52ffd", "zstd -dc"),
            new Compression("xz", "fd377a58", "xz -dc"),
            new Compression("bzip2", "425a68", "bzip2 -dc"),
            new Compression("zip", "504b0304", "unzip -p"));

    /**
     * Returns a stream with all bytes of {@code file}.
     *
     * @throws InvalidFileException if the file is compressed
     */
    static InputStream reject(InputStream file) throws IOException {
        byte[] first = file.readNBytes(MAGIC_BYTES_MAX);
        String firstHex = HexFormat.of().formatHex(first);
        for (Compression format : KNOWN) {
            if (firstHex.startsWith(format.magicHex)) {
                throw new InvalidFileException("the file is compressed with " + format.name + "; run '"
                        + format.decompressor + " FILE | balsa import -'");
            }
        }
        PushbackInputStream all = new PushbackInputStream(file, MAGIC_BYTES_MAX);
        all.unread(first);
        return all;
    }
}
