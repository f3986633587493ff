package io.balsa.cli.files.pull;

import static java.nio.file.StandardWatchEventKinds.ENTRY_CREATE;
import static java.nio.file.StandardWatchEventKinds.ENTRY_DELETE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.balsa.cli.files.FilesServer.Run;
import io.balsa.cli.files.SharedServer;
import io.balsa.client.KeyValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.WatchEvent;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What programs see that open, walk or watch a pulled directory. */
@Tag("extended")
@EnabledOnOs(OS.LINUX)
final class LayoutTest extends SharedServer {
    private Run pull(String... options) {
        return server.start("pull", directory, options);
    }

    private static FileSet version(String content) {
        return new FileSet("p/", 1, new TreeMap<>(Map.of("sub/a", KeyValue.of("p/sub/a", content, 1))));
    }

    @Test
    void checkAndReloadFindOnlyTheInstalledVersion() throws IOException {
        server.put("p/a", "old", "p/gone", "old", "p/same", "same");
        pull().exits(0);
        FileTime written = FileTime.fromMillis(1_000_000);
        Files.setLastModifiedTime(directory.resolve("same"), written);
        server.client.delete("p/gone");
        server.put("p/a", "new");
        String check = "[ $(cat " + directory + "/a) = new ] || ! grep -rx new " + directory;
        pull("--grace", "300ms", "--check", check, "--reload", "! grep -rx old $BALSA_DIR")
                .exits(0);
        assertThat(Walk.contents(directory)).isEqualTo(Map.of("a", "new", "same", "same"));
        assertThat(Files.getLastModifiedTime(directory.resolve("same"))).isEqualTo(written);
    }

    @Test
    void replacedVersionStaysReadableAndSharesNoFile() throws IOException {
        try (TargetDirectory target = TargetDirectory.open(directory, Duration.ofHours(1))) {
            target.switchTo(version("1"));
            Path resolved = directory.resolve("..data").toRealPath();
            target.switchTo(version("1"));
            assertThat(Files.getAttribute(directory.resolve("sub/a"), "unix:nlink"))
                    .isEqualTo(1);
            target.switchTo(version("2"));
            target.cleanUp();
            assertThat(resolved.resolve("sub/a")).hasContent("1");
        }
    }

    @Test
    void watchersAreNotifiedWhenTheOldVersionIsGone() throws Exception {
        try (TargetDirectory target = TargetDirectory.open(directory, Duration.ZERO);
                WatchService top = directory.getFileSystem().newWatchService();
                WatchService sub = directory.getFileSystem().newWatchService()) {
            target.switchTo(version("1"));
            directory.resolve("sub").register(sub, ENTRY_DELETE);
            target.switchTo(version("2"));
            directory.register(top, ENTRY_CREATE);
            target.cleanUp();
            assertThat(sub.poll(1, TimeUnit.MINUTES)).isNotNull();
            assertThat(top.poll(1, TimeUnit.MINUTES)).isNotNull();
        }
    }

    /** A walk fails if a directory disappears after it was listed, and Traefik walks again only for another event. */
    @Test
    void nothingIsDeletedAfterWatchersAreNotified() throws Exception {
        try (TargetDirectory target = TargetDirectory.open(directory, Duration.ZERO);
                WatchService watcher = directory.getFileSystem().newWatchService()) {
            target.switchTo(version("1"));
            target.switchTo(version("2"));
            target.switchTo(version("3"));
            WatchKey top = directory.register(watcher, ENTRY_CREATE);
            WatchKey key = target.state().register(watcher, ENTRY_CREATE, ENTRY_DELETE);
            target.cleanUp();
            Files.createFile(target.state().resolve("end"));
            List<String> events = new ArrayList<>();
            while (!events.contains("ENTRY_CREATE end") && key.reset() && watcher.poll(1, TimeUnit.MINUTES) != null) {
                key.pollEvents().forEach(event -> events.add(event.kind() + " " + event.context()));
            }
            assertThat(events)
                    .startsWith("ENTRY_CREATE next", "ENTRY_DELETE 1")
                    .endsWith("ENTRY_CREATE next", "ENTRY_DELETE 2", "ENTRY_DELETE next", "ENTRY_CREATE end");
            assertThat(top.pollEvents()).extracting(WatchEvent::count).containsExactly(1);
        }
    }

    @Test
    void watchersAreNotifiedEvenIfALaterDeletionFails() throws Exception {
        try (TargetDirectory target = TargetDirectory.open(directory, Duration.ZERO);
                WatchService top = directory.getFileSystem().newWatchService()) {
            target.switchTo(version("1"));
            target.switchTo(version("2"));
            Files.createDirectories(target.state().resolve("3/manifest"));
            directory.register(top, ENTRY_CREATE);
            assertThatIOException().isThrownBy(target::cleanUp);
            assertThat(top.poll(1, TimeUnit.MINUTES)).isNotNull();
        }
    }

    @ParameterizedTest
    @CsvSource({"1, true", "2, false"})
    void nextStartNotifiesWatchersOnlyWithALinkToTheCurrentVersion(int number, boolean notifies) throws IOException {
        try (TargetDirectory target = TargetDirectory.open(directory, Duration.ZERO)) {
            target.switchTo(version("1"));
        }
        Path next = directory.resolve("..balsa/next");
        Files.createSymbolicLink(next, Path.of("..balsa/" + number + "/files"));
        TargetDirectory.open(directory, Duration.ZERO).close();
        assertThat(Files.isSymbolicLink(next)).isEqualTo(!notifies);
        assertThat(directory.resolve("sub/a")).hasContent("1");
    }

    @Test
    void watchDeletesTheOldVersionWithoutAnotherEvent() throws IOException {
        server.put("p/a", "1");
        Run run = pull("--watch", "--grace", "300ms").prints("switched");
        run.prints("revision " + server.put("p/a", "2") + " ");
        assertThat(Walk.contents(directory)).isEqualTo(Map.of("a", "2"));
    }

    @Test
    void takesOverTheLayoutOf070WithItsPendingReload() throws IOException {
        write("..balsa/1/files/gone", "1");
        write("..balsa/1/manifest", "a\0gone");
        Path shared = write("..balsa/1/files/a", "same");
        write("..balsa/2/manifest", "a");
        Files.createLink(
                Files.createDirectory(directory.resolve("..balsa/2/files")).resolve("a"), shared);
        write("..balsa/3/files/a", "staged");
        write("..balsa/reload-pending", "0123456789abcdef");
        Files.createSymbolicLink(directory.resolve("..data"), Path.of("..balsa/2/files"));
        Files.createSymbolicLink(directory.resolve("a"), Path.of("..data/a"));
        server.put("p/a", "same");
        pull("--reload", "false").exits(7);
        assertThat(Walk.contents(directory)).isEqualTo(Map.of("a", "same"));
        assertThat(directory.resolve("..balsa/2/files/a")).hasContent("same");
        assertThat(Files.getAttribute(directory.resolve("a"), "unix:nlink")).isEqualTo(1);
    }

    @Test
    void resultOfACheckThat080StoredIsIgnoredAndDeleted() throws IOException {
        server.put("p/a", "1", "p/main", directory + "/a");
        pull().exits(0);
        write("..balsa/1/check", "FAILED " + "false".hashCode());
        server.put("p/a", "2");
        pull("--check", "false").exits(3);
        pull().exits(0);
        assertThat(directory.resolve("..balsa/1")).doesNotExist();
    }

    @Test
    void nextStartCreatesAMissingLinkWithoutTheCluster() throws IOException {
        server.put("p/a", "1", "p/deleted", "1");
        pull().exits(0);
        for (String name : List.of("a", "deleted", "..data/deleted")) {
            Files.delete(directory.resolve(name));
        }
        TargetDirectory.open(directory, Duration.ZERO).close();
        assertThat(directory.resolve("a")).hasContent("1");
        assertThat(directory.toFile().list()).containsOnly("..balsa", "..data", "a");
    }

    @Test
    void watchExitsWhenItsDirectoryIsReplaced(@TempDir Path parent) throws IOException {
        Path host = parent.resolve("host");
        server.put("p/a", "1");
        Run run = server.start("pull", host, "--watch").prints("switched");
        Files.move(host, parent.resolve("moved"));
        server.start("pull", host).exits(0);
        run.exits(4).prints("was deleted or replaced");
        assertThat(host.resolve("a")).hasContent("1");
    }
}
