// Package steady plays on a cluster at a fixed rate, and measures stalls.
//
// Writers are SDK clients that repeatedly increment their own scores on leaderboards. Logins and
// running matches can be added. The load is open loop: a request starts at its scheduled time, even
// if earlier ones are unanswered, and its latency counts from that time. A run checks:
//
//	I1  Each final score equals the number of acknowledged writes.
//	I2  The SDK returns no error to any writer, and no login fails.
//	I3  A player who logs in again gets the same account.
//	I4  At the end, every player of a match still receives the inputs of the others.
//
// Every request is kept as a Sample until the run ends, whether it succeeds or not.
package steady
