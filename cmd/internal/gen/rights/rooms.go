package main

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/core/walk"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/grid/session"
)

func sessions() []rule {
	return []rule{{
		what: "list sessions, with the rooms that they are in", may: own | backend,
		ask: ask(session.List, func(s *fixture) *session.ListRequest {
			return &session.ListRequest{User: s.user}
		}),
		sdk: "Sessions", shows: "{name}-hall",
	}, {
		what: "end a session", may: own | backend,
		ask: ask(session.End, func(s *fixture) *session.EndRequest {
			return &session.EndRequest{User: s.user, Session: s.session}
		}),
		sdk: "EndSession",
	}, {
		what: "read why the player was removed from a match or party", may: own,
		ask: ask(session.GetEnding, func(s *fixture) *session.EndingRequest {
			return &session.EndingRequest{Key: s.match(true), Session: s.session}
		}),
		shows: "match.kicked", refused: fault.NotFound,
	}, {
		what: "see that a player is online", may: anyone,
		ask: ask(session.Online, func(s *fixture) *session.OnlineRequest {
			return &session.OnlineRequest{Users: []grid.ID{s.user}}
		}),
		sdk: "Online", shows: "{user}",
	}, {
		what: "see that a player who appears offline is online", may: backend, hidden: true,
		ask: ask(session.Online, func(s *fixture) *session.OnlineRequest {
			return &session.OnlineRequest{Users: []grid.ID{s.eve}}
		}),
		sdk: "Online", shows: "{eve}",
	}, {
		what: "read the status of a player", may: anyone,
		ask: ask(presence.List, func(s *fixture) *presence.ListRequest {
			return &presence.ListRequest{Key: []byte(s.status())}
		}),
		shows: "{user}",
	}, {
		what: "set the status of a player", may: own | backend,
		ask: ask(session.Track, func(s *fixture) *session.TrackRequest {
			return &session.TrackRequest{Key: s.status(), Status: "away"}
		}),
	}}
}

func rooms() []rule {
	return []rule{{
		what: "join a room by its name", may: anyone,
		ask: ask(session.Track, func(s *fixture) *session.TrackRequest {
			return &session.TrackRequest{Key: room(s.left())}
		}),
		sdk: "Join",
	}, {
		what: "leave a room", may: anyone,
		ask: ask(session.Untrack, func(s *fixture) *session.UntrackRequest {
			return &session.UntrackRequest{Key: room(s.hall())}
		}),
		sdk: "Room.Leave",
	}, {
		what: "add another user to a room or stream", may: backend,
		ask: ask(session.Join, func(s *fixture) *session.JoinRequest {
			return &session.JoinRequest{User: s.user, Key: room(s.left())}
		}),
		sdk: "JoinFor",
	}, {
		what: "remove another user from a room", may: backend,
		ask: ask(session.Leave, func(s *fixture) *session.LeaveRequest {
			return &session.LeaveRequest{User: s.user, Key: room(s.hall())}
		}),
		sdk: "LeaveFor",
	}, {
		what: "see who is in a room", may: anyone,
		ask: ask(presence.List, func(s *fixture) *presence.ListRequest {
			return &presence.ListRequest{Key: []byte(room(s.hall()))}
		}),
		sdk: "Room.Presences", shows: "{user}",
	}, {
		what: "count a room's members", may: anyone,
		ask: ask(presence.Count, func(s *fixture) *presence.CountRequest {
			return &presence.CountRequest{Key: []byte(room(s.left()))}
		}),
		sdk: "Room.Count", shows: "1",
	}}
}

// roomChat returns the permission rules for messages and signals in chat rooms.
func roomChat() []rule {
	send := func(name func(*fixture) string) *request {
		return ask(chat.Send, func(s *fixture) *chat.SendRequest {
			return &chat.SendRequest{Key: room(name(s)), Content: "hello"}
		})
	}
	signal := func(name func(*fixture) string) *request {
		return ask(chat.Signal, func(s *fixture) *chat.SignalRequest {
			return &chat.SignalRequest{Key: room(name(s)), Content: "I type"}
		})
	}
	hall, left := (*fixture).hall, (*fixture).left
	return []rule{{
		what: "read a room's history without joining it", may: anyone,
		ask: ask(chat.History, func(s *fixture) *chat.HistoryRequest {
			return &chat.HistoryRequest{Key: room(s.left())}
		}),
		sdk: "Room.History", shows: "I was here",
	}, {
		what: "read a room's message count", may: anyone,
		ask: ask(chat.Info, func(s *fixture) *chat.InfoRequest {
			return &chat.InfoRequest{Key: room(s.hall())}
		}),
		shows: "Last:",
	}, {
		what: "send a message to a room after joining it", may: anyone,
		ask: send(hall), sdk: "Room.Send",
	}, {
		what: "send a message to a room without joining it", may: backend,
		refused: fault.FailedPrecondition, ask: send(left), sdk: "Room.Send",
	}, {
		what: "send a signal to a room after joining it", may: anyone,
		ask: signal(hall), sdk: "Room.Signal",
	}, {
		what: "send a signal to a room without joining it", may: backend,
		refused: fault.FailedPrecondition, ask: signal(left), sdk: "Room.Signal",
	}}
}

func messages() []rule {
	return []rule{{
		what: "change a message", may: own | backend,
		ask: ask(chat.Update, func(s *fixture) *chat.UpdateRequest {
			return &chat.UpdateRequest{Key: room(s.left()), Seq: 1, Content: "I was not"}
		}),
		sdk: "Room.Update",
	}, {
		what: "remove a message", may: own | backend,
		ask: ask(chat.Remove, func(s *fixture) *chat.RemoveRequest {
			return &chat.RemoveRequest{Key: room(s.left()), Seq: 1}
		}),
		sdk: "Room.Remove",
	}, {
		what: "look up the number of an imported message by its id", may: anyone, idle: true,
		ask: ask(chat.Find, func(s *fixture) *chat.FindRequest {
			return &chat.FindRequest{Key: room(s.left()), ImportedID: s.user}
		}),
		sdk: "FindMessage",
	}, {
		what: "list the messages of a player in all rooms", may: backend,
		ask: ask(chat.Sent, func(s *fixture) *walk.Request { return &walk.Request{User: s.user} }),
		sdk: "SentMessages", shows: "I was here",
	}}
}
