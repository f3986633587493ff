package io.balsa;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.equivalentTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.type;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.TreeScanner;
import com.sun.source.util.Trees;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.balsa.client.internal.support.Utf8;
import io.balsa.node.Timeouts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.JavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Reads the sources and classes of Balsa itself: the arrows between the packages, what is banned where, and sizes. */
@Tag("extended")
class TidyTest {

    private static final int METHOD_LINES_MAX = 60;

    /** The command line, the server and the client, each from a directory or a jar. */
    private static final JavaClasses CLASSES = new ClassFileImporter()
            .importUrls(Stream.of(Main.class, InProcess.class, Utf8.class)
                    .map(type -> type.getProtectionDomain().getCodeSource().getLocation())
                    .toList());

    /** The parts of the server, and the others that each may use. ARCHITECTURE.md lists them in this order. */
    private static final String PARTS = """
            server: port peer storage report node raft kv tls base
            port: storage.backup report node raft kv tls base
            peer: node raft kv tls base
            storage: report.elections node raft kv base
            report: node raft kv base
            tls: base
            base:
            """;

    @Test
    void partsUseOnlyLowerParts() {
        for (String line : PARTS.lines().toList()) {
            String[] packages = Stream.of(line.split(":? |:$"))
                    .map(part -> "io.balsa." + part + "..")
                    .toArray(String[]::new);
            noClasses()
                    .that()
                    .resideInAPackage(packages[0])
                    .should()
                    .dependOnClassesThat(resideInAnyPackage("io.balsa..")
                            .and(not(resideInAnyPackage(packages)))
                            .and(not(resideInAnyPackage("io.balsa.client..", "io.balsa.etcd.proto"))))
                    .check(CLASSES);
        }
    }

    @Test
    void clientCommandsDoNotUseTheServersInternals() {
        noClasses()
                .that()
                .resideInAPackage("io.balsa.cli..")
                .and()
                .resideOutsideOfPackages("io.balsa.cli.launch", "io.balsa.cli.settings")
                .should()
                .dependOnClassesThat(resideInAnyPackage(
                                "io.balsa.server..",
                                "io.balsa.port.http.server",
                                "io.balsa.peer..",
                                "io.balsa.storage..")
                        .and(not(resideInAnyPackage("io.balsa.storage.backup"))))
                .check(CLASSES);
    }

    @Test
    void raftDependsOnlyOnCoreJdkPackages() {
        classes()
                .that()
                .resideInAPackage("io.balsa.raft..")
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(
                        "io.balsa.raft..",
                        "java.lang..",
                        "java.util",
                        "java.util.function",
                        "java.util.stream",
                        "java.util.random",
                        "java.nio",
                        "java.nio.charset",
                        "org.jspecify.annotations",
                        "com.google.errorprone.annotations")
                .check(CLASSES);
    }

    @Test
    void kvDependsOnlyOnCoreJdkPackages() {
        classes()
                .that()
                .resideInAPackage("io.balsa.kv..")
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(
                        "io.balsa.kv..",
                        "java.lang..",
                        "java.util",
                        "java.util.function",
                        "java.util.stream",
                        "java.util.zip",
                        "java.nio",
                        "java.nio.charset",
                        "java.security",
                        "org.jspecify.annotations",
                        "com.google.errorprone.annotations")
                .check(CLASSES);
    }

    @Test
    void nodeDependsOnlyOnRaftAndKv() {
        classes()
                .that()
                .resideInAPackage("io.balsa.node..")
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage("io.balsa.node..", "io.balsa.raft..", "io.balsa.kv..", "java..", "org.jspecify..")
                .check(CLASSES);
    }

    @Test
    void electionHistoryDependsOnlyOnRaftAndTheTimeoutsClass() {
        classes()
                .that()
                .resideInAPackage("io.balsa.report.elections..")
                .should()
                .onlyDependOnClassesThat(
                        resideInAnyPackage("io.balsa.report.elections..", "io.balsa.raft..", "java..", "org.jspecify..")
                                .or(type(Timeouts.class)))
                .check(CLASSES);
    }

    @Test
    void linearizabilityDependsOnlyOnKv() {
        classes()
                .that()
                .resideInAPackage("io.balsa.linearizability..")
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage("io.balsa.linearizability..", "io.balsa.kv..", "java..", "org.jspecify..")
                .check(CLASSES);
    }

    @Test
    void healthDependsOnlyOnAJsonParser() {
        classes()
                .that()
                .resideInAPackage("io.balsa.report.health..")
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(
                        "io.balsa.report.health..",
                        "io.balsa.base.json",
                        "tools.jackson.core",
                        "java..",
                        "org.jspecify..")
                .check(CLASSES);
    }

    @Test
    void watchDependsOnlyOnNodeAndKv() {
        classes()
                .that()
                .resideInAPackage("io.balsa.port.watch..")
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(
                        "io.balsa.port.watch..", "io.balsa.node..", "io.balsa.kv..", "java..", "org.jspecify..")
                .check(CLASSES);
    }

    @Test
    void tlsDependsOnlyOnNettyPemTextAndLogging() {
        classes()
                .that()
                .resideInAPackage("io.balsa.tls..")
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(
                        "io.balsa.tls..",
                        "io.balsa.client.internal.pem",
                        "io.balsa.client.internal.support",
                        "io.balsa.base.logging..",
                        "io.netty..",
                        "java..",
                        "javax..",
                        "org.slf4j..",
                        "org.jspecify..")
                .check(CLASSES);
    }

    @Test
    void httpServerIsIndependentOfTheApi() {
        noClasses()
                .that()
                .resideInAPackage("io.balsa.port.http.server..")
                .should()
                .dependOnClassesThat(resideInAnyPackage("io.balsa..")
                        .and(not(resideInAnyPackage(
                                "io.balsa.port.http.server..",
                                "io.balsa.port.admission",
                                "io.balsa.report.metrics..",
                                "io.balsa.report.audit..",
                                "io.balsa.base.json..",
                                "io.balsa.base.platform..",
                                "io.balsa.base.text..",
                                "io.balsa.tls..",
                                "io.balsa.base.logging..")))
                        .and(not(equivalentTo(Utf8.class))))
                .check(CLASSES);
    }

    @Test
    void onlyTwoClassesUseVertxInternals() {
        noClasses()
                .that()
                .haveNameNotMatching(".*\\.(VertxInternals|VertxHttp)(\\$.*)?")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.vertx..impl..", "io.vertx..internal..")
                .check(CLASSES);
    }

    @Test
    void onlyEtcdListenerDependsOnTheEtcdPackage() {
        noClasses()
                .that()
                .resideOutsideOfPackage("io.balsa.port.etcd..")
                .and()
                .haveNameNotMatching("io\\.balsa\\.server\\.EtcdListener(\\$.*)?")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.balsa.port.etcd..", "io.balsa.etcd.proto", "com.google.protobuf..")
                .check(CLASSES);
        noClasses()
                .that()
                .resideInAPackage("io.balsa.port.etcd..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.balsa.port.http..")
                .check(CLASSES);
    }

    @Test
    void thirdPartyLibrariesAreConfinedToTheirPackages() {
        onlyIn("io.balsa.storage..", "org.lmdbjava..");
        onlyIn("io.balsa.report.metrics..", "io.micrometer..", "io.prometheus..");
        noClasses()
                .that()
                .resideOutsideOfPackages(
                        "io.balsa", "io.balsa.cli..", "io.balsa.server.options", "io.balsa.base.arguments")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("picocli..")
                .check(CLASSES);
        noClasses()
                .that()
                .resideOutsideOfPackages(
                        "io.balsa.cli.launch",
                        "io.balsa.server..",
                        "io.balsa.client..",
                        "io.balsa.port.http.server..",
                        "io.balsa.port.admission",
                        "io.balsa.port.etcd..",
                        "io.balsa.peer.transport..",
                        "io.balsa.tls..")
                .and()
                .doNotHaveSimpleName("VertxInternals")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.vertx..", "io.netty..")
                .check(CLASSES);
    }

    private static void onlyIn(String owner, String... libraries) {
        noClasses()
                .that()
                .resideOutsideOfPackage(owner)
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(libraries)
                .check(CLASSES);
    }

    @Test
    void raftAndKvUseNoClockRandomnessOrHashOrdering() throws IOException {
        Pattern banned = Pattern.compile(
                "System\\.(nanoTime|currentTimeMillis)|Instant\\.now|Math\\.random|new Random\\("
                        + "|ThreadLocalRandom|UUID\\.randomUUID|Thread\\.|Set\\.of\\(|Map\\.of\\(|\\bHashMap|\\bHashSet|Collectors\\.toSet");
        assertThat(linesThatMatch(banned, "raft", "kv")).isEmpty();
    }

    @Test
    void classNamesAvoidImplManagerUtilHelperAndAbstract() {
        assertThat(CLASSES.stream()
                        .map(type -> type.getSimpleName())
                        .filter(name ->
                                name.matches(".*(Impl|Manager|Util|Utils|Helper)") || name.startsWith("Abstract")))
                .isEmpty();
    }

    /** Names on disk and on the wire keep the old words, so string literals are exempt. */
    @Test
    void identifiersAndCommentsContainNoBannedWords() throws IOException {
        Pattern retired = Pattern.compile("(?i:pledge|precedent|untold)|[uU]nder ?[wW]ay|[sS]etAside|[sS]paceShortage"
                + "|\\b(giveTo|beginAnew|isOver|spaceWatch|roomBytes|SpaceStatus room|WriteAheadLog tail)\\b");
        Pattern stringLiteral = Pattern.compile("\"[^\"]*\"");
        List<String> found = new ArrayList<>();
        for (Path source : sources()) {
            for (String line : Files.readAllLines(source)) {
                if (retired.matcher(stringLiteral.matcher(line).replaceAll("")).find()) {
                    found.add(source.getFileName() + ": " + line.strip());
                }
            }
        }
        assertThat(found).isEmpty();
    }

    @Test
    void serverCodeNeverPrintsOrSleeps() throws IOException {
        Pattern banned = Pattern.compile("printStackTrace|Thread\\.sleep|System\\.out\\.print");
        assertThat(linesThatMatch(banned, "raft", "kv", "node", "report", "storage", "peer", "port/http/server", "tls"))
                .isEmpty();
    }

    /** Users filter logs by these names, so moving a class must not change them. */
    @Test
    void loggersAreNotNamedAfterClasses() {
        noClasses()
                .should()
                .callMethod(LoggerFactory.class, "getLogger", Class.class)
                .check(CLASSES);
    }

    @Test
    void onlyPlatformIdentifiesTheOperatingSystem() throws IOException {
        for (Path source : sources()) {
            if (!source.endsWith("base/platform/Platform.java")) {
                assertThat(Files.readString(source)).as("%s", source).doesNotContain("\"os.name\"", ".getOS()");
            }
        }
    }

    @Test
    void serverPackagesHaveNoCycles() {
        slices().matching("io.balsa.(**)")
                .should()
                .beFreeOfCycles()
                .check(CLASSES.that(not(resideInAnyPackage("io.balsa.client.."))));
    }

    @Test
    void theRootPackageHoldsOnlyEntryPoints() {
        classes()
                .that()
                .resideInAPackage("io.balsa")
                .should()
                .haveNameMatching("io\\.balsa\\.(Main|InProcess|TrainingRun|package-info)(\\$.*)?")
                .check(CLASSES);
    }

    @Test
    void methodsAreShort() throws IOException {
        var compiler = Objects.requireNonNull(ToolProvider.getSystemJavaCompiler(), "the tests need a JDK");
        List<String> long_ = new ArrayList<>();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null)) {
            Iterable<? extends JavaFileObject> units = files.getJavaFileObjectsFromPaths(sources());
            JavacTask task = (JavacTask) compiler.getTask(null, files, null, List.of("-proc:none"), null, units);
            SourcePositions positions = Trees.instance(task).getSourcePositions();
            for (CompilationUnitTree unit : task.parse()) {
                unit.accept(new LongMethods(positions, unit, long_), null);
            }
        }
        assertThat(long_).isEmpty();
    }

    private static final class LongMethods extends TreeScanner<Void, Void> {
        private final SourcePositions positions;
        private final CompilationUnitTree unit;
        private final List<String> found;

        LongMethods(SourcePositions positions, CompilationUnitTree unit, List<String> found) {
            this.positions = positions;
            this.unit = unit;
            this.found = found;
        }

        @Override
        public Void visitMethod(MethodTree method, Void unused) {
            long first = line(positions.getStartPosition(unit, method));
            long last = line(positions.getEndPosition(unit, method));
            if (last - first + 1 > METHOD_LINES_MAX) {
                found.add(unit.getSourceFile().getName() + ": " + method.getName() + " has " + (last - first + 1)
                        + " lines");
            }
            return super.visitMethod(method, null);
        }

        private long line(long position) {
            return unit.getLineMap().getLineNumber(position);
        }
    }

    private static List<String> linesThatMatch(Pattern banned, String... packages) throws IOException {
        List<String> found = new ArrayList<>();
        for (Path source : sources()) {
            boolean concerned =
                    Stream.of(packages).anyMatch(name -> source.toString().contains("/balsa/" + name + "/"));
            if (!concerned) {
                continue;
            }
            for (String line : Files.readAllLines(source)) {
                boolean comment = line.strip().startsWith("*") || line.strip().startsWith("//");
                if (!comment && banned.matcher(line).find()) {
                    found.add(source.getFileName() + ": " + line.strip());
                }
            }
        }
        return found;
    }

    private static List<Path> sources() throws IOException {
        List<Path> found = new ArrayList<>();
        for (Path root : List.of(
                Path.of("src/main/java"), Path.of("cli/src/main/java"), Path.of("../kv-client/src/main/java"))) {
            try (Stream<Path> tree = Files.walk(root)) {
                tree.filter(file -> file.toString().endsWith(".java")).forEach(found::add);
            }
        }
        assertThat(found).hasSizeGreaterThan(40);
        return found;
    }
}
