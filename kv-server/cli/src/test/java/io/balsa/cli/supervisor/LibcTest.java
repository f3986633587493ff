package io.balsa.cli.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs({OS.LINUX, OS.MAC})
final class LibcTest {
    private static final int O_RDONLY = 0;
    private static final int ENOENT = 2;
    private static final int EBADF = 9;

    /** Only the error number distinguishes another user's process group, which still runs, from one that has ended. */
    @Test
    void aFailedCallReportsItsErrorNumber(@TempDir Path directory) throws IOException {
        Libc libc = new Libc();
        assertThat(libc.open(directory.resolve("missing").toString(), O_RDONLY)).isEqualTo(-1);
        assertThat(libc.errno()).isEqualTo(ENOENT);
        assertThat(libc.call("close", -1)).isEqualTo(-1);
        assertThat(libc.errno()).isEqualTo(EBADF);
    }
}
