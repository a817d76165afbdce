// Package notification keeps what a game has to tell a player who may not be there: that somebody
// wants to be a friend, or that a reward waits. Who is there hears of it at once.
//
//	Add      tells a user something, in a record transaction of another feature
//	Forget   takes back what is kept of it
//	Send     tells some users, or all, for the studio's server
//	List     what was kept for a player, the oldest first
//	Delete   deletes some of it
//	Get      some of it by ids, whoever has it, for the studio's server
//	Edit     changes some of it, likewise
//
// # Tables
//
//	notifications        user_id, id: UUIDs  key
//	                     number, a uint      from 1 for each user, as they came
//	                     origin, a uint      0: the studio; 1: what players do
//	                     doc                 {"subject", "content", "code", "sender",
//	                                         "created"}
//
//	notification_counts  user_id, a UUID     key
//	                     last, a uint        the highest number of the user
//	                     kept_studio,        uints: how many there are of each origin
//	                     kept_players
//
// # Invariants
//
//	I1  A user never gets a number twice, while the account is there: so who reads on behind the
//	    last one misses nothing.
//	I2  A user has up to KeptMax that are kept of what the studio sends, and as many of what
//	    players cause. When there are more the oldest of the same origin go: no player pushes out
//	    a reward.
//	I3  A user has an id once. To send it again does nothing, but what a player causes takes the
//	    place of the last, and is the newest: there is one from each player of each code, or
//	    one for each group.
//
// # Failure and limits
//
// What is pushed may be lost, and what is not Persistent is gone then. Where there are no record
// tables, requests fail, and say so. Whether a user who is named has an account is not looked at.
// See limits.go.
package notification
