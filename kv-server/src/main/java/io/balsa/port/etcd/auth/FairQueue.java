package io.balsa.port.etcd.auth;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;

/** A bounded queue in which clients take turns, so that one client's backlog delays another by at most one task. Thread-safe. */
final class FairQueue {
    static final int TASKS_PER_CLIENT_MAX = 256;

    /** Once the queue has this many tasks, each client may have only {@link #CROWDED_TASKS_PER_CLIENT_MAX}. */
    static final int CROWDED_TASKS = 1_024;

    static final int CROWDED_TASKS_PER_CLIENT_MAX = 16;
    static final int CLIENTS_MAX = 256;

    /** The clients that have tasks, in the order of their turns. */
    private final Map<String, Queue<Runnable>> waiting = new LinkedHashMap<>();

    private int size;

    /** Adds a task, or returns false if there is no space for it. */
    synchronized boolean offer(String client, Runnable task) {
        if (waiting.size() >= CLIENTS_MAX && !waiting.containsKey(client)) {
            return false;
        }
        Queue<Runnable> tasks = waiting.computeIfAbsent(client, first -> new ArrayDeque<>());
        if (tasks.size() >= (size < CROWDED_TASKS ? TASKS_PER_CLIENT_MAX : CROWDED_TASKS_PER_CLIENT_MAX)) {
            return false;
        }
        size++;
        return tasks.add(task);
    }

    /** Removes the next task. The queue must not be empty. */
    synchronized Runnable take() {
        String client = waiting.keySet().iterator().next();
        Queue<Runnable> tasks = Objects.requireNonNull(waiting.remove(client));
        Runnable task = tasks.remove();
        size--;
        if (!tasks.isEmpty()) {
            waiting.put(client, tasks);
        }
        return task;
    }
}
