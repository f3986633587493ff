package io.balsa.client;

import java.io.Serializable;

/**
 * A summary of the requests that a failed call sent to one endpoint.
 *
 * @param endpoint the endpoint's URL
 * @param tries the number of requests
 * @param lastError a description of the last error
 */
public record Attempt(String endpoint, int tries, String lastError) implements Serializable {
    private static final long serialVersionUID = 1L;

    @Override
    public String toString() {
        return endpoint + " (" + (tries > 1 ? tries + " tries, last: " : "") + lastError + ")";
    }
}
