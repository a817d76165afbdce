package wire

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/gift"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/note"
	"github.com/thronggrid/throng/grid/profile"
	"github.com/thronggrid/throng/grid/recovery"
	"github.com/thronggrid/throng/grid/report"
	"github.com/thronggrid/throng/grid/wallet"
)

// mailbox holds the latest e-mail.
type mailbox struct{ *grid.Mail }

func (m *mailbox) Queue(o grid.MailOrder) (err error) {
	m.Mail, err = o.Compose(context.Background())
	return err
}

func (*mailbox) Has(grid.ID) bool { return false }

// supportVectors returns the test vectors for recovery, reports, mutes, notes and gifts.
func supportVectors(w *world) goldens {
	all, alice, bob, id := goldens{}, w.alice.User, w.bob.User, uint32(200)
	accounts := account.Client{Calls: calls{world: w}}
	phone := account.Identity{Provider: ProviderDevice, ID: "a-device-0001"}
	for _, r := range []account.Registration{
		{Provider: ProviderCustom, ID: "player-0001", Name: "alice"},
		{Identity: phone, Name: "bob"}} {
		if _, _, err := accounts.Login(w.Context(), r, true); err != nil {
			w.Fatal(err)
		}
	}
	const address = "alice@example.com"
	login := account.Identity{Provider: account.Email, ID: address}
	if err := accounts.Link(w.Context(), alice, login, nil); err != nil {
		w.Fatal(err)
	}
	ask := func(name, what string, by *grid.Caller, kind grid.Kind, r request, fields, reply []string) {
		id++
		w.ask(all, name, what, by, readOf(kind, grid.Leader, id, r), fields, reply)
	}
	page := names("user", "limit", "cursor")

	ask("recovery_send_verification", "a player asks to verify the address", &w.alice, recovery.KindSendVerification,
		&recovery.SendVerificationRequest{Language: "de"}, names("user", "language"), nil)
	ask("recovery_verify", "a player enters the code", &w.alice, recovery.KindVerify,
		&recovery.VerifyRequest{Code: w.mail.Code}, names("user", "code"), nil)

	ask("report_create", "a player reports another", &w.alice, report.KindCreate,
		&report.CreateRequest{User: bob, Reason: "cheating", Details: "flies through walls"},
		names("user", "reason", "details", "channel", "message", "by"), nil)
	ask("report_sent", "a player's own reports", &w.alice, report.KindSent, &report.SentRequest{}, page,
		names("reports", "next"))
	ask("report_queue", "the players with open reports", &w.server, report.KindQueue, &report.QueueRequest{},
		names("limit", "cursor"), names("players", "next"))
	ask("report_list", "the reports about a player", &w.server, report.KindList, &report.ListRequest{User: bob}, page,
		names("reports", "closed", "last", "next"))
	ask("report_close", "the backend closes them", &w.server, report.KindClose,
		&report.CloseRequest{User: bob, Last: 1}, names("user", "last"), nil)
	ask("account_mute", "the backend lifts a mute", &w.server, account.KindMuteAccount,
		&account.MuteRequest{User: bob}, names("user", "seconds", "reason"), nil)

	ask("note_add", "a note on an account", &w.server, note.KindAdd,
		&note.AddRequest{User: bob, Text: "warned", Author: "sam", ID: grid.ID{15: 1}},
		names("user", "text", "author", "id"), nil)
	ask("note_list", "the notes on an account", &w.server, note.KindList, &note.ListRequest{User: bob}, page,
		names("notes", "next"))
	ask("note_remove", "a note is removed", &w.server, note.KindRemove,
		&note.RemoveRequest{User: bob, ID: grid.ID{15: 1}}, names("user", "id"), nil)

	sent := names("name", "ends", "number", "amounts", "subject", "content", "code", "listed", "sent", "stopped")
	ask("gift_send", "a gift for everyone", &w.server, gift.KindSend,
		&gift.SendRequest{Name: "outage", Amounts: wallet.Amounts{"gems": 50}, Subject: "Sorry",
			Everyone: true},
		names("name", "amounts", "subject", "content", "code", "days", "users", "everyone", "dry_run"), sent)
	ask("gift_list", "the gifts", &w.server, gift.KindList, &gift.ListRequest{}, names("limit", "cursor"),
		names("gifts", "next"))
	ask("gift_stop", "the gift is stopped", &w.server, gift.KindStop, &gift.StopRequest{Name: "outage"},
		names("name"), sent)

	w.apply([]byte("cup"), leaderboard.KindCreate,
		&leaderboard.CreateRequest{Board: "cup", Tournament: &leaderboard.Rules{Duration: 3600}})
	w.ask(all, "tournament_edit", "a tournament gets a new title", &w.server,
		writeOf(leaderboard.KindEdit, 230, 1, 1, &leaderboard.EditRequest{Board: "cup", Title: new("Dragon Cup")}),
		names("seq", "low", "board", "title", "description", "end"), nil)

	ask("recovery_send_reset", "a player has forgotten the password", &w.bob, recovery.KindSendReset,
		&recovery.SendResetRequest{Email: address, Language: "de"}, names("email", "language"), nil)
	ask("recovery_reset", "a player sets a new password", &w.bob, recovery.KindReset,
		&recovery.ResetRequest{Email: address, Code: w.mail.Code, Password: "correct horse"},
		names("email", "code", "password"), nil)
	ask("account_move_login", "a device moves to another account", &w.server, account.KindMoveLogin,
		&account.MoveLoginRequest{User: alice, Identity: phone}, names("user", "provider", "id"), names("from"))
	addLedgerVector(w, all, bob)
	addReclaimVector(w, all, address)
	return all
}

func addLedgerVector(w *world, all goldens, bob grid.ID) {
	pay := &wallet.UpdateRequest{Changes: []wallet.Change{{User: bob, Amounts: wallet.Amounts{"gems": 5}}}}
	w.ask(goldens{}, "not recorded", "", &w.server, writeOf(wallet.KindUpdate, 298, 98, 98, pay),
		names("seq", "low", "changes"), names("wallets"))
	w.ask(all, "wallet_remove_entry", "a change is removed from the ledger", &w.server,
		writeOf(wallet.KindRemoveEntry, 299, 99, 99, &wallet.RemoveEntryRequest{User: bob, Number: 1}),
		names("seq", "low", "user", "number"), nil)
	w.ask(all, "profile_merge", "the backend sets one key of a player's metadata", &w.server,
		writeOf(profile.KindMerge, 399, 100, 100, &profile.MergeRequest{User: bob, Metadata: `{"rank":2}`}),
		names("seq", "low", "user", "metadata"), nil)
}

func addReclaimVector(w *world, all goldens, address string) {
	w.ask(goldens{}, "not recorded", "", &w.bob,
		readOf(recovery.KindSendReset, grid.Leader, 296, &recovery.SendResetRequest{Email: address}),
		names("email", "language"), nil)
	r := &recovery.ReclaimRequest{Email: address, Code: w.mail.Code, Password: "correct horse", Unlink: true}
	w.ask(all, "recovery_reclaim", "a player sets a new password and removes the other logins", &w.bob,
		readOf(recovery.KindReclaim, grid.Leader, 297, r), names("email", "code", "password", "unlink"),
		names("logins"))
}
