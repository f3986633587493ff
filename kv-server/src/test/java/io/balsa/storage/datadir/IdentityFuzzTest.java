package io.balsa.storage.datadir;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.fuzz.FuzzTest;
import io.balsa.node.StorageException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

/** The file that says whose data a directory holds, and that a person may have changed: refused, or written as the same. */
final class IdentityFuzzTest implements FuzzTest {
    private static final Path FILE = Path.of("identity");
    private static final String DIRECTORY = "0123456789abcdef0123456789abcdef";

    @Override
    public List<byte[]> examples() {
        String start = "{\"format\":1,\"cluster\":\"home\",\"node\":\"n1\",\"directory\":\"" + DIRECTORY + "\"";
        return List.of(
                (start + "}\n").getBytes(StandardCharsets.UTF_8),
                (start + ",\"pledgeMillis\":500,\"members\":\"n1=127.0.0.1:9081/" + DIRECTORY
                                + ",n2=h:1/d2\",\"voters\":\"n1,n2\"," + "\"replaces\":\"" + DIRECTORY
                                + "\",\"moving\":\"set-aside-2026-01-01T00-00-00Z\"}")
                        .getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void check(byte[] input) throws IOException {
        try {
            Identity identity = Identity.read(input, FILE);
            assertThat(Identity.read(identity.toJson().getBytes(StandardCharsets.UTF_8), FILE))
                    .isEqualTo(identity);
        } catch (StorageException refused) {
            assertThat(refused).hasMessageStartingWith(FILE.toString());
        }
    }
}
