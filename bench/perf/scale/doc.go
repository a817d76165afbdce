// Package scale measures what a large population of players costs, and what happens to it when a
// node dies.
//
// Players behave like a game on Nakama's SDKs, with a socket and an HTTP connection each, or use
// the binary protocol. Each logs in, follows friends and joins a room. Some then save, score, chat,
// change their status and queue for matches. Players are numbered, and join and leave in that
// order. A player who leaves never returns, and a new player takes the place.
//
//	run.go, nodes.go     the coordinator: starts the servers and runs the phases
//	kill.go, measure.go  the phases
//	fleet.go             starts the load processes, and exchanges orders and stats with them
//	worker.go            a load process, which simulates its share of the players
//	game.go, actions.go  who a player is, and what a player does
//	binary.go            the same actions on the binary protocol
//	page.go              the HTML report
//
// Package bench/internal/population has the sessions, samples and resource usage.
//
// Actions start on a fixed schedule, and their latency is counted from the scheduled time, so a
// slow server does not reduce its own load. Every acknowledged write is read back at the end.
package scale
