import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import javax.xml.parsers.DocumentBuilder;
import javax.xml.parsers.DocumentBuilderFactory;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;

/**
 * Reads Surefire and Failsafe reports: {@code java TestReports.java STEP TABLE REPORT...}. Prints every skipped or failed
 * test, and appends one row per class to TABLE: seconds, class, step, tests, failures, errors, skips.
 */
final class TestReports {
    private static final int DETAIL_LINES_MAX = 60;

    public static void main(String[] args) throws Exception {
        DocumentBuilder parser = DocumentBuilderFactory.newInstance().newDocumentBuilder();
        List<String> rows = new ArrayList<>();
        for (String report : List.of(args).subList(2, args.length)) {
            Element suite = parser.parse(new File(report)).getDocumentElement();
            rows.add("%s %s %s %s %s %s %s"
                    .formatted(
                            suite.getAttribute("time").replace(",", ""),
                            suite.getAttribute("name"),
                            args[0],
                            suite.getElementsByTagName("testcase").getLength(),
                            print(suite, "failure", "FAILED"),
                            print(suite, "error", "FAILED"),
                            print(suite, "skipped", "SKIPPED")));
        }
        Files.write(Path.of(args[1]), rows, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    /** Prints the tests whose outcome has this tag, and returns their number. */
    private static int print(Element suite, String tag, String label) {
        NodeList outcomes = suite.getElementsByTagName(tag);
        for (int i = 0; i < outcomes.getLength(); i++) {
            Element outcome = (Element) outcomes.item(i);
            Element test = (Element) outcome.getParentNode();
            String message = outcome.getAttribute("message");
            if (message.isBlank()) {
                message = outcome.getTextContent().strip().lines().findFirst().orElse("no reason given");
            }
            System.out.printf(
                    "%s: %s.%s: %.300s%n",
                    label,
                    suite.getAttribute("name"),
                    test.getAttribute("name"),
                    message.strip().replaceAll("\\s+", " "));
            if (!tag.equals("skipped")) {
                printDetails(outcome, test);
            }
        }
        return outcomes.getLength();
    }

    /** Prints the start of a failure's stack trace and of the test's output, which has the seed of a random test. */
    private static void printDetails(Element failure, Element test) {
        printStart(failure);
        for (String stream : List.of("system-out", "system-err")) {
            NodeList output = test.getElementsByTagName(stream);
            if (output.getLength() > 0) {
                printStart((Element) output.item(0));
            }
        }
    }

    private static void printStart(Element text) {
        text.getTextContent().strip().lines().limit(DETAIL_LINES_MAX).forEach(line -> System.out.printf("    %.300s%n", line));
    }
}
