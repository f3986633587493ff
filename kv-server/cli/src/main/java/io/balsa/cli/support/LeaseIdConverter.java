package io.balsa.cli.support;

import java.util.HexFormat;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Parses a lease ID in decimal, or as the 16 hexadecimal digits that etcdctl and {@code lease list --hex} print. A letter
 * or a leading zero distinguishes those from 16 decimal digits.
 */
public final class LeaseIdConverter implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) {
        if (text.matches("[0-9a-fA-F]{16}") && !text.matches("[1-9][0-9]*")) {
            return HexFormat.fromHexDigitsToLong(text);
        }
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException malformed) {
            throw new TypeConversionException("expected a lease id as shown by 'balsa lease list', not '" + text + "'");
        }
    }
}
