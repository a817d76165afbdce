// Package sim tests a whole cluster under simulated faults and checks what its clients observe. It
// contains only tests.
//
// Everything in package assembly is real, including Raft and Pebble. The rest is simulated in a
// testing/synctest bubble:
//
//	time      a minute takes a few seconds of CPU time; node clocks are skewed and drift
//	network   TCP-like connections delay messages or break, so retries can cause duplicates
//	disks     power loss drops unsynced data; syncs fail, hang or are slow; space runs out
//	archive   writes fail or are partial; loads of evicted channels fail or are slow
//	database  shared; it is slow, unavailable or fails after committing, and a caller can
//	          crash before the slots are updated
//	sockets   pushes are reordered or lost
//
// Each seed is one run (world_test.go). While faults are injected (faults_test.go), clients use
// leaderboards at every consistency level, accounts, sessions, open and private chat, shadow bans,
// parties, the matchmaker, a tournament, relayed, turn-based and authoritative matches, and a card
// game with stakes (cards_test.go). The faults are then repaired (settle_test.go) and the run
// checks that:
//
//   - client histories are linearizable (history_test.go) against a simple board model
//     (model_test.go), whose periods end on time;
//   - usernames are unique at all times, and each account is created once;
//   - the card game has undone nothing that it showed, and has paid out all stakes (books_test.go);
//   - a spectator of the card game gets no private part or answer, and no seat (guest_test.go);
//   - no node accepts a token after its logout was acknowledged;
//   - writes succeed within ten seconds, and the cluster converges to its topology;
//   - all replicas of a shard have equal digests;
//   - a room's presences match the players' sessions;
//   - a private room admits exactly its authorized members;
//   - a party's members are the sessions on its stream and include its leader;
//   - a hosted match has one host in each term, who is a member, and keeps its limit;
//   - each move in a turn-based match is applied once, despite retries;
//   - an authoritative match runs on one node at a time, receives no input twice, and resumes
//     with its players from at least its last committed checkpoint;
//   - no ticket is matched twice, outlives its session or is left waiting when it could match;
//   - a shadow-banned player's messages and scores are visible only to that player;
//   - the tournament accepts no score against its rules;
//   - every player receives every message once and in order, no push is duplicated, and signals
//     reach the whole room.
//
// In every run, also of a scenario, each log entry is followed by a check that at most one shard
// serves a slot, and that the table names it (owners_test.go).
//
// The scenarios of seats_test.go check that a defined match keeps its players through a clean stop,
// loses no input in a planned move, and shows its spectators nothing private.
//
// TestCosts also runs the real edge (edge_test.go), and counts the work of each operation.
//
// A run with too little activity fails (stats_test.go), and so does a suite that misses a planted
// bug (bench/mutant).
//
// With "go tool sim", each run has its own process (process_test.go) on the deterministic runtime
// of bench/replay, and one seed gives one log (log_test.go), byte for byte. A scenario starts its
// runs with withCluster or inBubble (scenario_test.go), which take the seeds from the flags.
package sim
