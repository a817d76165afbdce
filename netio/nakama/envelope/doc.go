// Package envelope translates between frames and the envelopes of Nakama's realtime socket, which
// are JSON in text messages or protobuf in binary ones. In JSON:
//
//	→ {"cid":"1","ping":{}}       a request; cid is any text
//	← {"cid":"1","pong":{}}       its reply
//	← {"cid":"1","error":{"code":1,"message":"…"}}
//	← {"stream_data":{…}}         a push has no cid
//
// # Requests
//
//	ping                      answered with pong
//	channel_join, _leave      rooms, direct chats and groups; a join returns the presences
//	channel_message_…         send, update, remove; answered with channel_message_ack
//	status_update             sets the user's status, or shows the user as offline
//	status_follow, _unfollow  a follow returns the users who are online
//	match_create, _join,      returns the players. A name identifies one match. Joining an
//	  _leave                  empty relayed match requires a token
//	match_data_send           answered only on error; a move in a turn-based match (turn.go)
//	party_…                   joining an open party is answered once the session is present;
//	                          party_data_send is answered too
//	matchmaker_add, _remove,  the socket confirms each match for its client and sends
//	  party_matchmaker_…      matchmaker_matched once
//	rpc                       calls a script function
//
// # Pushes
//
//	channel_presence_event    joins and leaves in a channel
//	channel_message           a message was sent, updated or removed
//	status_presence_event     status changes of the user and of followed users
//	notifications             see package notification
//	stream_presence_event     joins and leaves on a stream that a backend added the session to
//	match_presence_event      joins and leaves in a match
//	match_data                data from another player
//	party, party_…            the joined party's state and changes
//	stream_data               unstored data sent to a stream or room
//
// A chat message with "persistence": false is sent as a signal whose timestamp determines its id,
// as are its updates and removal. Broadcasts wait for the reply to a join (early.go). Unknown
// messages get an error, whereas Nakama closes the socket.
//
// Each request type implements the message interface, which issues shard calls and builds the
// reply. Hooks always receive and return JSON, and later messages wait for them (hook.go).
//
// To add a message, add its type to messages or push. Declare the fields of requests and replies in
// grid/nakama/realtime.go, where hooks find them. Tag each field with its JSON name and its
// protobuf number from testdata/messages.txt, which TestNumbers and TestNumbersOut check.
//
// The JSON for presences in channels and status streams is also written by hand, because there is
// so much of it. A new field of those must be added to presences_json.go too.
//
// Protobuf omits Throng's extensions, such as a presence's display_name. If a protobuf envelope has
// several messages, the last one wins.
//
// A Socket belongs to its connection's event loop. A Format is safe for concurrent use.
package envelope
