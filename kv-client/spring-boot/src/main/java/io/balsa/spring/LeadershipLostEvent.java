package io.balsa.spring;

/**
 * Published when this instance loses the leadership of an election, or is about to resign because the application is
 * stopping. The instance neither resigns nor rejoins the election until the listeners have returned.
 *
 * @param election the name of the election
 * @param fence the fencing token of the leadership that has ended
 * @param reason a human-readable reason
 */
public record LeadershipLostEvent(String election, long fence, String reason) implements LeadershipEvent {}
