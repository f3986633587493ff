package io.balsa.client;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Level;
import java.util.logging.Logger;

/** Collects the warnings of one of the client's loggers until it is closed. */
final class Warnings implements AutoCloseable {
    private final Logger logger;
    private final List<String> messages = new CopyOnWriteArrayList<>();

    Warnings(Class<?> source) {
        logger = Logger.getLogger(source.getName());
        logger.setFilter(entry -> entry.getLevel().equals(Level.WARNING) && messages.add(entry.getMessage()));
    }

    long containing(String text) {
        return messages.stream().filter(message -> message.contains(text)).count();
    }

    @Override
    public void close() {
        logger.setFilter(null);
    }
}
