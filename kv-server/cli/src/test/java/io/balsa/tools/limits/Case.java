package io.balsa.tools.limits;

import io.balsa.client.BalsaClient;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/**
 * One kind of request, at or just past a limit.
 *
 * @param route the route's name in the route table
 * @param target maps a client's number to its request target
 * @param body maps a client's number to its request body
 * @param binaryType the content type of a binary body, which has one character per byte; empty for a text body
 * @param expected a regular expression for the outcomes that are correct, besides rejections by a budget
 * @param trigger runs once all clients have sent their requests
 */
record Case(
        String route,
        String name,
        IntFunction<String> target,
        IntFunction<String> body,
        String binaryType,
        String expected,
        Kind kind,
        Consumer<BalsaClient> trigger,
        boolean atFollower) {
    enum Kind {
        SMALL_RESPONSE,
        /** Also tried with slow and stalled readers. */
        LARGE_RESPONSE,
        /** Like a large response, but the client disconnects after one value. */
        STREAM,
        /** A chunked response that the server ends. */
        FINITE_STREAM
    }

    static Case of(String route, String name, String target) {
        return of(route, name, client -> target);
    }

    static Case of(String route, String name, IntFunction<String> target) {
        return new Case(route, name, target, client -> "", "", "20.", Kind.SMALL_RESPONSE, client -> {}, false);
    }

    Case withBody(String text) {
        return withBody(client -> text);
    }

    Case withBody(IntFunction<String> text) {
        return new Case(route, name, target, text, "", expected, kind, trigger, atFollower);
    }

    Case withBinaryBody(String contentType, byte[] bytes) {
        String text = new String(bytes, StandardCharsets.ISO_8859_1);
        return new Case(route, name, target, client -> text, contentType, expected, kind, trigger, atFollower);
    }

    Case expecting(String outcomes) {
        return new Case(route, name, target, body, binaryType, outcomes, kind, trigger, atFollower);
    }

    Case as(Kind other) {
        return new Case(route, name, target, body, binaryType, expected, other, trigger, atFollower);
    }

    Case triggeredBy(Consumer<BalsaClient> action) {
        return new Case(route, name, target, body, binaryType, expected, kind, action, atFollower);
    }

    Case sentToAFollower() {
        return new Case(route, name, target, body, binaryType, expected, kind, trigger, true);
    }

    String method() {
        return route.substring(0, route.indexOf(' '));
    }

    @Override
    public String toString() {
        return name.isEmpty() ? route : route + ", " + name;
    }
}
