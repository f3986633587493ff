package io.balsa.damage;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Something that happens to a file, or to a folder and everything in it. */
record Damage(String path, Kind kind) {
    enum Kind {
        DELETED,
        EMPTIED,
        ZEROED,
        CUT,
        OLDER,
        ANOTHER
    }

    static List<Damage> allOf(String path) {
        return Stream.of(Kind.values()).map(kind -> new Damage(path, kind)).toList();
    }

    Image applyTo(Image image, Image older, Image another) {
        Image source = switch (kind) {
            case DELETED -> new Image(new TreeMap<>());
            case EMPTIED -> new Image(new TreeMap<>(Map.of(path, Image.Content.EMPTY)));
            case ZEROED -> image.map(content -> new Image.Content("", content.length()));
            case CUT -> image.map(Image.Content::firstHalf);
            case OLDER -> older;
            case ANOTHER -> another;
        };
        return image.with(path, source);
    }

    @Override
    public String toString() {
        return path + " " + kind.name().toLowerCase(Locale.ROOT);
    }
}
