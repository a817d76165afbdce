package main

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/gift"
	"github.com/thronggrid/throng/grid/note"
	"github.com/thronggrid/throng/grid/recovery"
	"github.com/thronggrid/throng/grid/report"
	"github.com/thronggrid/throng/grid/wallet"
)

func recoveries() []rule {
	return []rule{{
		what: "ask for a code that resets a password", may: anyone,
		ask: ask(recovery.SendReset, func(*fixture) *recovery.SendResetRequest {
			return &recovery.SendResetRequest{Email: "nobody@example.com"}
		}),
		sdk: "RecoverySendReset", idle: true,
	}, {
		what: "reset a password with a wrong code", may: 0,
		ask: ask(recovery.Reset, func(s *fixture) *recovery.ResetRequest {
			return &recovery.ResetRequest{Email: s.email(), Code: "0", Password: "my password"}
		}),
		sdk: "RecoveryReset", refused: fault.InvalidArgument,
	}, {
		what: "reclaim an account with a wrong code", may: 0,
		ask: ask(recovery.Reclaim, func(s *fixture) *recovery.ReclaimRequest {
			return &recovery.ReclaimRequest{Email: s.email(), Code: "0", Password: "my password"}
		}),
		sdk: "RecoveryReclaim", refused: fault.InvalidArgument,
	}, {
		what: "ask for a code that verifies an address", may: own | backend,
		ask: ask(recovery.SendVerification, func(s *fixture) *recovery.SendVerificationRequest {
			return &recovery.SendVerificationRequest{User: s.user}
		}),
		sdk: "RecoverySendVerification", idle: true,
	}, {
		what: "verify an address with a wrong code", may: 0,
		ask: ask(recovery.Verify, func(*fixture) *recovery.VerifyRequest {
			return &recovery.VerifyRequest{Code: "0"}
		}),
		sdk: "RecoveryVerify", refused: fault.InvalidArgument,
	}, {
		what: "move a login to another account", may: backend,
		ask: ask(account.MoveLogin, func(s *fixture) *account.MoveLoginRequest {
			return &account.MoveLoginRequest{User: s.eve, Identity: s.device()}
		}),
		sdk: "AccountMoveLogin",
	}}
}

func moderation() []rule {
	return []rule{{
		what: "file a report as a player", may: own | backend,
		ask: ask(report.Create, func(s *fixture) *report.CreateRequest {
			return &report.CreateRequest{User: s.eve, Reason: "spam", By: s.user}
		}),
		sdk: "ReportCreate",
	}, {
		what: "list the reports that a player has filed", may: own | backend,
		ask: ask(report.Sent, func(s *fixture) *report.SentRequest {
			return &report.SentRequest{User: s.user}
		}),
		sdk: "ReportSent", shows: "seen-by-{name}",
	}, {
		what: "read the reports about a player", may: backend,
		ask: ask(report.List, func(s *fixture) *report.ListRequest {
			return &report.ListRequest{User: s.user}
		}),
		sdk: "ReportList", shows: "about-{name}",
	}, {
		what: "list the reported players", may: backend,
		ask: ask(report.Queue, func(*fixture) *report.QueueRequest {
			return &report.QueueRequest{Limit: 1}
		}),
		sdk: "ReportQueue", idle: true,
	}, {
		what: "close reports", may: backend,
		ask: ask(report.Close, func(s *fixture) *report.CloseRequest {
			return &report.CloseRequest{User: s.user, Last: 1}
		}),
		sdk: "ReportClose",
	}, {
		what: "mute a player", may: backend,
		ask: ask(account.Mute, func(s *fixture) *account.MuteRequest {
			return &account.MuteRequest{User: s.user, Seconds: 3600}
		}),
		sdk: "AccountMute",
	}, {
		what: "add a note to an account", may: backend,
		ask: ask(note.Add, func(s *fixture) *note.AddRequest {
			return &note.AddRequest{User: s.user, Text: "refunded"}
		}),
		sdk: "NoteAdd",
	}, {
		what: "read the notes on an account", may: backend,
		ask: ask(note.List, func(s *fixture) *note.ListRequest {
			return &note.ListRequest{User: s.user}
		}),
		sdk: "NoteList", shows: "note-on-{name}",
	}, {
		what: "remove a note", may: backend,
		ask: ask(note.Remove, func(s *fixture) *note.RemoveRequest {
			return &note.RemoveRequest{User: s.user, ID: s.user}
		}),
		sdk: "NoteRemove",
	}}
}

func gifts() []rule {
	return []rule{{
		what: "send a gift", may: backend,
		ask: ask(gift.Send, func(s *fixture) *gift.SendRequest {
			return &gift.SendRequest{Name: "second-" + s.name, Amounts: wallet.Amounts{"gems": 1},
				Subject: "Sorry", Users: []grid.ID{absent()}}
		}),
		sdk: "GiftSend",
	}, {
		what: "list the gifts", may: backend,
		ask: ask(gift.List, func(*fixture) *gift.ListRequest {
			return &gift.ListRequest{Limit: 1}
		}),
		sdk: "GiftList", shows: "gift-for-{name}",
	}, {
		what: "stop a gift", may: backend,
		ask: ask(gift.Stop, func(s *fixture) *gift.StopRequest {
			return &gift.StopRequest{Name: "gift-for-" + s.name}
		}),
		sdk: "GiftStop",
	}}
}

// email returns the address of the fixture's player.
func (s *fixture) email() string { return "first-" + s.name + "@example.com" }

// absent returns a player who is never online, so that a gift changes nothing else.
func absent() grid.ID { return grid.UserID(account.Custom, "id-of-absent") }
