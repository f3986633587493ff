package io.balsa.client;

import io.balsa.client.internal.support.Utf8;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/**
 * How values of a type are kept as bytes; for {@link BalsaClient#typed}. Thread-safe.
 *
 * <pre>{@code
 * Codec<Config> json = Codec.of(mapper::writeValueAsBytes, bytes -> mapper.readValue(bytes, Config.class));   // Jackson's ObjectMapper
 * }</pre>
 */
public interface Codec<T> {
    /** Whatever it throws comes as the cause of an IllegalArgumentException, and nothing is written. */
    byte[] encode(T value) throws Exception;

    /** Whatever it throws comes as the cause of an {@link UndecodableException}. */
    T decode(byte[] value) throws Exception;

    /** One half of a codec. */
    @FunctionalInterface
    interface Encoder<T> {
        byte[] encode(T value) throws Exception;
    }

    /** The other half. */
    @FunctionalInterface
    interface Decoder<T> {
        T decode(byte[] value) throws Exception;
    }

    static <T> Codec<T> of(Encoder<T> encoder, Decoder<T> decoder) {
        Objects.requireNonNull(encoder, "encoder is null");
        Objects.requireNonNull(decoder, "decoder is null");
        return new Codec<>() {
            @Override
            public byte[] encode(T value) throws Exception {
                return encoder.encode(value);
            }

            @Override
            public T decode(byte[] value) throws Exception {
                return decoder.decode(value);
            }
        };
    }

    /** UTF-8. Unlike {@link KeyValue#valueText}, it takes no other bytes for text. */
    static Codec<String> text() {
        return of(
                value -> Utf8.encode(value, "value"),
                bytes -> StandardCharsets.UTF_8
                        .newDecoder()
                        .decode(ByteBuffer.wrap(bytes))
                        .toString());
    }
}
