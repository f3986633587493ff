package io.balsa.damage;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A set of damaged directories. What may be expected of it follows from the files' bytes, without any of Balsa's code.
 *
 * @param intact the directories before the damage
 */
record Case(String name, Recording recording, List<Image> intact, List<Image> damaged) {
    /** Returns whether a server has the last write in its state, or in a log that can be replayed. */
    boolean hasIntactCopy() {
        boolean canReplay = intact.equals(recording.crashed())
                || damaged.stream().anyMatch(image -> stateHas(image, Recording.SECOND));
        return damaged.stream()
                .anyMatch(image -> stateHas(image, Recording.LAST) || (canReplay && logHasLastWrite(image)));
    }

    private boolean stateHas(Image image, String write) {
        return recording.isGenuine(Image.STATE, image) && image.contains(Image.STATE, write);
    }

    private boolean logHasLastWrite(Image image) {
        return intact.stream()
                .anyMatch(source -> image.hasSame(Image.LOG, source)
                        && (image.contains(Image.LOG, Recording.LAST)
                                || (image.hasSame(Image.TAIL, source) && image.contains(Image.TAIL, Recording.LAST))));
    }

    boolean isWipedEverywhere() {
        return damaged.stream().allMatch(image -> image.entries().size() <= 1);
    }

    /** Returns the exception in the manual under which this damage cannot be detected, if any. */
    Optional<String> exception() {
        if (isWipedEverywhere()) {
            return Optional.of("Every directory is gone");
        }
        for (int i = 0; i <= intact.size() / 2; i++) {
            Image image = damaged.get(i);
            if (looksLikeAnEarlierTime(image, intact.get(i), recording.older().get(i))) {
                return Optional.of(
                        image.hasSame(Image.STATE, intact.get(i))
                                ? "The end of the log is lost before a checkpoint"
                                : "A consistent rollback");
            }
        }
        return Optional.empty();
    }

    /** Returns whether all files are well-formed, none shows the last write, and the state is not ahead of the log. */
    private boolean looksLikeAnEarlierTime(Image image, Image before, Image older) {
        return image.hasSame(Image.IDENTITY, before)
                && recording.isGenuine(Image.LOG, image)
                && recording.isGenuine(Image.STATE, image)
                && image.get(Image.TAIL).length() == before.get(Image.TAIL).length()
                && Stream.of(Image.LOG, Image.TAIL, Image.STATE).noneMatch(file -> image.contains(file, Recording.LAST))
                && !(image.hasSame(Image.LOG, older) && stateHas(image, Recording.SECOND));
    }
}
