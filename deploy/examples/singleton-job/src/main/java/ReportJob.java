import io.balsa.client.Held;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The leader's work: writes a report to PostgreSQL every two seconds. */
record ReportJob(String name, String databaseUrl) {
    private static final String FENCED_INSERT = """
            WITH accepted AS (UPDATE fence SET token = ? WHERE token <= ? RETURNING token)
            INSERT INTO report (token, text) SELECT token, ? FROM accepted
            """;

    void run(Held held) throws SQLException {
        System.out.println(name + " leads with token " + held.fence());
        try (Connection database = DriverManager.getConnection(databaseUrl)) {
            while (held.isAlive() && !Thread.currentThread().isInterrupted()) {
                String report = buildReport(); // Leadership can be lost at any time after the check above.
                if (!insert(database, held.fence(), report)) {
                    System.out.println("the database rejected token " + held.fence());
                    return;
                }
                System.out.println("wrote a report");
            }
        } finally {
            System.out.println(name + " no longer leads");
        }
    }

    /** Simulates work that ignores interrupts, such as a computation or a blocking socket read. */
    private String buildReport() {
        return new CompletableFuture<String>()
                .completeOnTimeout("report by " + name, 2, TimeUnit.SECONDS)
                .join();
    }

    /** Returns false, and writes nothing, if the database has seen a higher token. */
    private static boolean insert(Connection database, long token, String report) throws SQLException {
        try (PreparedStatement statement = database.prepareStatement(FENCED_INSERT)) {
            statement.setLong(1, token);
            statement.setLong(2, token);
            statement.setString(3, report);
            return statement.executeUpdate() == 1;
        }
    }
}
