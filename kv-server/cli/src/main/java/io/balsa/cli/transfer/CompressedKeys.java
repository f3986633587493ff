package io.balsa.cli.transfer;

import io.balsa.client.Key;
import io.balsa.client.KeyValue;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.AbstractCollection;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;

/**
 * Keeps only the keys of a listing, which a count needs in order to tell a created key from an overwritten one. Each page is
 * compressed into one entry of another collection.
 */
final class CompressedKeys extends AbstractCollection<KeyValue> {
    private static final Key PAGE = Key.of("page");

    private final Collection<KeyValue> pages;
    private int size;

    CompressedKeys(Collection<KeyValue> pages) {
        this.pages = pages;
    }

    @Override
    public boolean add(KeyValue entry) {
        return addAll(List.of(entry));
    }

    @Override
    public boolean addAll(Collection<? extends KeyValue> page) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(new DeflaterOutputStream(bytes))) {
            for (KeyValue entry : page) {
                byte[] key = entry.key().bytes();
                out.writeInt(key.length);
                out.write(key);
            }
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        pages.add(entry(PAGE, bytes.toByteArray()));
        size += page.size();
        return !page.isEmpty();
    }

    private static List<KeyValue> expand(KeyValue page) {
        List<KeyValue> entries = new ArrayList<>();
        try (InputStream in = new InflaterInputStream(new ByteArrayInputStream(page.valueBytes()))) {
            for (ByteBuffer keys = ByteBuffer.wrap(in.readAllBytes()); keys.hasRemaining(); ) {
                byte[] key = new byte[keys.getInt()];
                keys.get(key);
                entries.add(entry(Key.of(key), new byte[0]));
            }
        } catch (IOException corrupt) {
            throw new UncheckedIOException(corrupt);
        }
        return entries;
    }

    private static KeyValue entry(Key key, byte[] value) {
        return new KeyValue(key, ByteBuffer.wrap(value).asReadOnlyBuffer(), 0, 0, 0, 0);
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public Iterator<KeyValue> iterator() {
        return pages.stream().flatMap(page -> expand(page).stream()).iterator();
    }

    @Override
    public void clear() {
        pages.clear();
        size = 0;
    }
}
