package io.balsa.cli.transfer;

import static io.balsa.cli.transfer.TransferServer.hex;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.Objects;

/** The same keys in each format. The etcd and Consul files were recorded from etcdctl 3.4.16 and Consul 1.7.3. */
final class Samples {
    /** The permanent keys of every sample, with values in hexadecimal. */
    static final Map<String, String> COMMON =
            Map.of("app/binary", "00fffe0d0a", "app/color", hex("blue"), "app/empty", "", "app/grüße", hex("Grüße 世界"));

    private Samples() {}

    static String read(String name) {
        try (InputStream in = Objects.requireNonNull(Samples.class.getResourceAsStream("/transfer/" + name))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    static String line(String key, String value) {
        return "{\"key\":\"" + key + "\",\"value\":\"" + value + "\"}\n";
    }

    static String etcdKey(byte[] key, byte[] value) {
        Base64.Encoder base64 = Base64.getEncoder();
        return "{\"key\":\"" + base64.encodeToString(key) + "\",\"value\":\"" + base64.encodeToString(value) + "\"}";
    }
}
