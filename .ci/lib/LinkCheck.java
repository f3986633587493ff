import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Checks relative links and anchors in Markdown files, and paths of documentation pages in all text files. External URLs are ignored.
 * Usage: {@code java LinkCheck.java ROOT}. Prints each broken link, and exits with 1 if there is any.
 */
final class LinkCheck {
    /** Build output, local data, and recorded responses. */
    private static final Pattern IGNORED =
            Pattern.compile("(.*/)?(\\.git|\\.idea|target|node_modules|resources/(released|requests))|deploy/local/run|jepsen/store");

    private static final Pattern FENCED_CODE = Pattern.compile("(?ms)^[ >]*(`{3,}+|~{3,}+)[^`\n]*$.*?^[ >]*\\1");
    private static final Pattern LITERAL = Pattern.compile("(?s)<!--.*?-->|(`++)(?:(?!\n\n).)*?\\1");
    private static final List<Pattern> LINKS = List.of(
            Pattern.compile("\\]\\(\\s*([^\\s<)]+)"),
            Pattern.compile("\\]\\(<([^>]+)>"),
            Pattern.compile("(?m)^ {0,3}\\[[^\\]^\n]+\\]: +<?([^\\s>]+)"),
            Pattern.compile("\\b(?:href|src|srcset)=\"([^\"\\s]+)"));
    private static final Pattern EXTERNAL = Pattern.compile("[a-zA-Z][a-zA-Z0-9+.-]*:|//");
    private static final Pattern URL = Pattern.compile("https?://[^\\s)\"]+");
    private static final Pattern DOCS_PATH = Pattern.compile("\\b(docs/[\\w./-]+\\.md\\b(#[\\w-]+)?)");
    private static final Pattern HEADING = Pattern.compile("(?m)^#{1,6} +(.*?)(?: +#+)? *$");
    private static final Pattern HTML_ANCHOR = Pattern.compile("<\\w+ [^>]*?\\b(?:id|name)=\"([^\"]+)\"");

    private final Path root;
    private final Map<Path, Set<String>> anchors = new HashMap<>();
    private int checked;
    private int broken;

    private LinkCheck(Path root) {
        this.root = root;
    }

    public static void main(String[] args) throws IOException {
        LinkCheck check = new LinkCheck(Path.of(args[0]).toRealPath());
        check.visit(check.root);
        System.out.println(check.checked + " links checked, " + check.broken + " broken");
        System.exit(check.broken == 0 ? 0 : 1);
    }

    private void visit(Path path) throws IOException {
        if (IGNORED.matcher(root.relativize(path).toString()).matches()) {
            return;
        }
        if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
            try (Stream<Path> children = Files.list(path)) {
                for (Path child : children.sorted().toList()) {
                    visit(child);
                }
            }
        } else if (Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)) {
            checkFile(path);
        }
    }

    private void checkFile(Path file) throws IOException {
        String text = read(file);
        if (isMarkdown(file)) {
            String prose = blank(LITERAL, blank(FENCED_CODE, text));
            for (Pattern link : LINKS) {
                checkLinks(file, prose, link, file.getParent());
                text = blank(link, text); // Do not report it again below.
            }
        }
        if (text.contains("docs/") && text.indexOf(0) < 0) {
            checkLinks(file, blank(URL, text), DOCS_PATH, root);
        }
    }

    private void checkLinks(Path file, String text, Pattern pattern, Path base) throws IOException {
        for (MatchResult match : pattern.matcher(text).results().toList()) {
            String link = match.group(1);
            if (EXTERNAL.matcher(link).lookingAt()) {
                continue;
            }
            checked++;
            String problem = problem(file, base, link);
            if (problem != null) {
                broken++;
                long line = text.substring(0, match.start(1) + 1).lines().count();
                System.out.println(root.relativize(file) + ":" + line + ": " + problem + ": " + link);
            }
        }
    }

    /** Returns null if the link is valid. */
    private String problem(Path file, Path base, String link) throws IOException {
        String escaped = link.replaceAll("%(?!\\p{XDigit}{2})", "%25").replace("+", "%2B");
        String[] parts = URLDecoder.decode(escaped, StandardCharsets.UTF_8).split("#", 2);
        String path = parts[0].replaceFirst("\\?.*", "");
        Path target = path.isEmpty() ? file : (path.startsWith("/") ? root : base).resolve("./" + path).normalize();
        if (!target.startsWith(root) || !Files.exists(target)) {
            return "no such file";
        }
        Path page = Files.isDirectory(target) ? target.resolve("README.md") : target;
        if (parts.length == 1 || parts[1].isEmpty() || !isMarkdown(page)) {
            return null;
        }
        if (!anchors.containsKey(page)) {
            anchors.put(page, Files.exists(page) ? anchorsOf(blank(FENCED_CODE, read(page))) : Set.of());
        }
        return anchors.get(page).contains(parts[1]) ? null : "no such anchor";
    }

    /** Derives anchors as GitHub does: lower case, no punctuation, hyphens for spaces, and a number for duplicates. */
    private static Set<String> anchorsOf(String text) {
        Set<String> names = new HashSet<>();
        Matcher heading = HEADING.matcher(text);
        while (heading.find()) {
            String slug = heading.group(1)
                    .toLowerCase(Locale.ROOT)
                    .replaceAll("\\]\\([^)]*\\)|[^\\p{L}\\p{N}_ -]", "")
                    .replace(' ', '-');
            String name = slug;
            for (int i = 1; !names.add(name); i++) {
                name = slug + "-" + i;
            }
        }
        HTML_ANCHOR.matcher(text).results().forEach(anchor -> names.add(anchor.group(1)));
        return names;
    }

    /** Replaces matches with spaces, which preserves line numbers. */
    private static String blank(Pattern pattern, String text) {
        return pattern.matcher(text).replaceAll(match -> match.group().replaceAll(".", " "));
    }

    private static boolean isMarkdown(Path file) {
        return file.toString().endsWith(".md");
    }

    private static String read(Path file) throws IOException {
        return new String(Files.readAllBytes(file), StandardCharsets.UTF_8).replace("\uFEFF", "").replace("\r\n", "\n");
    }
}
