package io.balsa.client;

/** The task that the leader of a {@link LeaderElection} runs. */
@FunctionalInterface
public interface Leadership {
    /**
     * Runs on a dedicated thread when this process becomes the leader. Returning from this method resigns the
     * leadership. If it ends in any other way, the thread is interrupted and {@code held.isAlive()} returns false.
     * After a task that returns within 100 ms, the candidate waits one second before it rejoins.
     *
     * @param held the lock that represents the leadership and provides the fencing token
     * @throws Exception if the task fails; the candidate logs the error, resigns, and rejoins after one second
     */
    void lead(Held held) throws Exception;
}
