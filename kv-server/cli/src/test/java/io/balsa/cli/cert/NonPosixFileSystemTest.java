package io.balsa.cli.cert;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.base.platform.FileModes;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses a ZIP file system, which has no POSIX attribute view, like that of Windows. */
final class NonPosixFileSystemTest {
    @Test
    void certificatesAreWrittenWithoutPosixAttributes(@TempDir Path directory) throws Exception {
        try (FileSystem zip = FileSystems.newFileSystem(directory.resolve("files.zip"), Map.of("create", "true"));
                Keytool keytool = new Keytool()) {
            PemDirectory files = new PemDirectory(zip.getPath("/tls"));

            files.write("ca", keytool.createAuthority(1));

            assertThat(FileModes.initial(files.key("ca"), "rw-------")).isEmpty();
            assertThat(Files.readString(files.key("ca"))).startsWith("-----BEGIN PRIVATE KEY");
            assertThat(Files.readString(files.certificate("ca"))).startsWith("-----BEGIN CERTIFICATE");
        }
    }
}
