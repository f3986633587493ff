package io.balsa.cli.transfer;

import java.io.CharConversionException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PushbackInputStream;
import java.io.Reader;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CodingErrorAction;
import tools.jackson.core.ErrorReportConfiguration;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonEncoding;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamWriteConstraints;
import tools.jackson.core.io.ContentReference;
import tools.jackson.core.io.IOContext;
import tools.jackson.core.json.ByteSourceJsonBootstrapper;
import tools.jackson.core.util.BufferRecycler;

/**
 * The text of an imported file. Jackson detects the encoding, but the JDK decodes it, because Jackson accepts overlong
 * UTF-8 and replaces malformed UTF-16.
 */
final class ImportText extends Reader {
    private static final int DETECTED_BYTES = 4;
    private static final char BYTE_ORDER_MARK = '\uFEFF';

    private final Reader in;
    private char previous = '\n';

    private ImportText(Reader in) {
        this.in = in;
    }

    /**
     * Returns the text, with a NUL for each malformed sequence. JSON allows no NUL, so the parser rejects it at its
     * position, whereas a decoder that throws loses the text before the error.
     */
    static Reader of(InputStream file) throws IOException {
        byte[] first = file.readNBytes(DETECTED_BYTES);
        PushbackInputStream all = new PushbackInputStream(file, DETECTED_BYTES);
        all.unread(first);
        CharsetDecoder decoder = encoding(first)
                .newDecoder()
                .onMalformedInput(CodingErrorAction.REPLACE)
                .replaceWith("\0");
        return new ImportText(new InputStreamReader(all, decoder));
    }

    private static Charset encoding(byte[] first) throws CharConversionException {
        IOContext context = new IOContext(
                StreamReadConstraints.defaults(),
                StreamWriteConstraints.defaults(),
                ErrorReportConfiguration.defaults(),
                new BufferRecycler(),
                ContentReference.unknown(),
                false,
                JsonEncoding.UTF8);
        try {
            return Charset.forName(new ByteSourceJsonBootstrapper(context, first, 0, first.length)
                    .detectEncoding()
                    .getJavaName());
        } catch (JacksonException unsupported) {
            throw new CharConversionException(unsupported.getOriginalMessage());
        }
    }

    /** Turns a byte-order mark into a space at the start of any line, because the file may be a concatenation. */
    @Override
    public int read(char[] chars, int from, int length) throws IOException {
        int count = in.read(chars, from, length);
        for (int i = from; i < from + count; i++) {
            if (chars[i] == BYTE_ORDER_MARK && (previous == '\n' || previous == '\r')) {
                chars[i] = ' ';
            } else {
                previous = chars[i];
            }
        }
        return count;
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
