package io.balsa.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.report.health.Finding;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** What is wrong with a machine, caused for real where a test can. */
class LocalChecksTest {
    private static final int PATIENT_MILLIS = 60_000; // A busy machine's disk is not what is tested here.

    @TempDir
    Path directory;

    private final Diagnosis diagnosis = new Diagnosis();

    private List<String> names() {
        return diagnosis.findings().stream().map(Finding::name).toList();
    }

    /** But for a disk that others keep busy. */
    private List<String> namesBesidesSlowness() {
        return names().stream().filter(name -> !name.equals("slow-disk")).toList();
    }

    private void disk(Path at, long minFreeBytes) throws IOException {
        new DiskCheck(at, PATIENT_MILLIS, minFreeBytes).run(diagnosis);
    }

    @Test
    void missingDataDirectoryIsAcceptedAndNotCreated() throws IOException {
        disk(directory.resolve("a/b"), 0);
        assertThat(namesBesidesSlowness()).isEmpty();
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void reportsLowDiskSpace() throws IOException {
        disk(directory, Long.MAX_VALUE);
        assertThat(namesBesidesSlowness()).containsExactly("little-room");
    }

    @Test
    void reportsADataDirectoryOnTmpfs() throws IOException {
        Path shared = Path.of("/dev/shm");
        assumeTrue(
                Files.isWritable(shared) && Files.getFileStore(shared).type().equals("tmpfs"),
                "/dev/shm is no tmpfs here");
        disk(shared.resolve("balsa-" + System.nanoTime()), 0);
        assertThat(names()).containsExactly("disk-in-memory");
    }

    @Test
    void reportsAWorldReadableDataDirectory() throws IOException {
        Path log = Files.createDirectory(directory.resolve("log"));
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        Files.setPosixFilePermissions(log, PosixFilePermissions.fromString("rwxr-xr-x"));
        disk(directory, 0);
        assertThat(namesBesidesSlowness()).containsExactly("data-readable");
        diagnosis.findings().clear();
        Files.setPosixFilePermissions(log, PosixFilePermissions.fromString("rwx------"));
        disk(directory, 0);
        assertThat(namesBesidesSlowness()).isEmpty();
    }

    @Test
    void reportsFilesOwnedByAnotherUser() throws IOException {
        assumeTrue(System.getProperty("user.name").equals("root"), "only root can change the owner of a file");
        Path file = Files.createFile(directory.resolve("identity"));
        Files.setOwner(
                file, file.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("nobody"));
        disk(directory, 0);
        assertThat(namesBesidesSlowness()).containsExactly("mixed-owners");
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs /proc")
    void reportsAnUnwritableDataDirectory() throws IOException {
        disk(Path.of("/proc/self/balsa"), 0);
        assertThat(names()).contains("data-not-writable");
        diagnosis.findings().clear();
        disk(Files.createFile(directory.resolve("file")).resolve("n1"), 0);
        assertThat(names()).containsExactly("data-not-writable");
    }

    @Test
    void reportsLowMemoryAndUnsupportedJavaVersions() {
        HostCheck.memory(256L << 20, diagnosis);
        HostCheck.java(Runtime.Version.parse("26-ea+3"), diagnosis);
        assertThat(names()).containsExactly("little-memory", "bad-java");
        diagnosis.findings().clear();
        HostCheck.memory(2L << 30, diagnosis);
        for (String good : List.of("25", "25.0.3+9-LTS", "26.0.1")) {
            HostCheck.java(Runtime.Version.parse(good), diagnosis);
        }
        assertThat(names()).isEmpty();
    }

    @Test
    void reportsLowCgroupLimitsAndLowOpenFileLimit() throws IOException {
        write("proc/4711/cgroup", "0::/system.slice/balsa.service");
        write(
                "proc/4711/limits",
                "Limit  Soft Limit  Hard Limit  Units\nMax open files            1024                 4096                 files");
        write("sys/fs/cgroup/system.slice/balsa.service/cpu.max", "50000 100000");
        write("sys/fs/cgroup/memory.max", "268435456");
        new HostCheck(directory, "4711").run(diagnosis);
        assertThat(names()).contains("little-memory", "little-cpu", "few-open-files");
        diagnosis.findings().clear();
        write("proc/4711/limits", "Max open files            65536                65536                files");
        write("sys/fs/cgroup/system.slice/balsa.service/cpu.max", "max 100000");
        write("sys/fs/cgroup/memory.max", "max");
        new HostCheck(directory, "4711").run(diagnosis);
        assertThat(names()).doesNotContain("little-memory", "little-cpu", "few-open-files");
    }

    private void write(String file, String text) throws IOException {
        Path path = directory.resolve(file);
        Files.createDirectories(path.getParent());
        Files.writeString(path, text + "\n");
    }

    private static ServerPlan plan(String raft, Map<String, String> peers) {
        return new ServerPlan(
                "n1",
                Path.of("data"),
                new ServerPlan.Address(raft, 0),
                peers.getOrDefault("n1", raft),
                peers,
                150,
                0,
                List.of(),
                Map.of());
    }

    /** Without the DNS, which is another machine. */
    private static InetAddress[] resolve(String host) throws UnknownHostException {
        return switch (host) {
            case "db1" -> new InetAddress[] {InetAddress.getByName("10.0.0.1")};
            case "db2" -> new InetAddress[] {InetAddress.getByName("127.0.1.1")};
            case "db3" -> throw new UnknownHostException(host);
            default -> InetAddress.getAllByName(host);
        };
    }

    @Test
    void reportsUnresolvableAndLoopbackPeers() {
        ServerPlan plan = plan("127.0.0.1", Map.of("n1", "db1", "n2", "db2", "n3", "db3"));
        new NetworkCheck(plan, LocalChecksTest::resolve).run(diagnosis);
        assertThat(diagnosis.findings())
                .extracting(finding -> finding.name() + " " + finding.where())
                .containsExactly("peer-unknown n3=db3", "peer-loopback n2=db2", "raft-loopback --raft 127.0.0.1:0");
        diagnosis.findings().clear();
        Map<String, String> atHome = Map.of("n1", "127.0.0.1", "n2", "localhost", "n3", "db2");
        new NetworkCheck(plan("127.0.0.1", atHome), LocalChecksTest::resolve).run(diagnosis);
        assertThat(names()).as("a cluster on one machine").isEmpty();
    }

    @Test
    void diskCheckLeavesNoFilesBehind() throws IOException {
        disk(directory, 0);
        try (Stream<Path> left = Files.walk(directory)) {
            assertThat(left.sorted(Comparator.naturalOrder())).containsExactly(directory);
        }
    }
}
