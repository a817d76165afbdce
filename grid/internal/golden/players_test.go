package golden_test

import (
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/bulk"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/event/custom"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/party"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/grid/script/function"
	"github.com/thronggrid/throng/grid/session"
)

func playAccounts(g *game) {
	ann, bob, server := g.ann, g.bob, g.server
	email := account.Identity{Provider: account.Email, ID: "eve@example.com"}
	device := account.Identity{Provider: account.Device, ID: "device-12345"}
	g.step("login").ok(g.accounts.Login(g.ctx,
		account.Registration{Identity: email, Name: "eve", Secret: []byte("hash")}, true))
	g.step("login").fails(g.accounts.Login(g.ctx, account.Registration{Identity: device, Name: "eve"}, true))
	unnamed := account.Identity{Provider: account.Custom, ID: "unnamed"}
	g.step("login").ok(g.accounts.Login(g.ctx, account.Registration{Identity: unnamed}, true))

	do(g, ann, account.Link, &account.LinkRequest{Identity: device})
	refuse(g, bob, account.Link, &account.LinkRequest{Identity: device})
	do(g, server, account.Link, &account.LinkRequest{User: ann.User, Password: "a long password",
		Identity: account.Identity{Provider: account.Email, ID: "Ann@example.com"}})
	do(g, server, account.Find, &account.FindRequest{Identity: device})
	do(g, ann, account.Unlink, &account.UnlinkRequest{Identity: device})
	refuse(g, server, account.Unlink,
		&account.UnlinkRequest{User: bob.User, Identity: account.Identity{Provider: account.Custom}})

	refuse(g, ann, account.Rename, &account.RenameRequest{Name: "bob"})
	do(g, ann, account.Rename, &account.RenameRequest{Name: "anna"})
	do(g, server, account.DisplayName, &account.RenameRequest{User: ann.User, Name: "Anna B."})
	do(g, server, account.Shadow, &account.ShadowRequest{User: ann.User, Shadowed: true})
	send(g, "session.knows", ann.User, session.KindKnows, &session.KnowsRequest{ConfirmRequest: bound(ann)},
		grid.DecodeNothing)
	g.bound(ann)
	g.snapshot()
	g.pass(account.ReservedFor) // the old name stays reserved, because the gateway still uses it
	send(g, "session.knows", ann.User, session.KindKnows,
		&session.KnowsRequest{ConfirmRequest: bound(ann), Name: "anna", Shadowed: true}, grid.DecodeNothing)
	g.pass(account.ReservedFor)
	g.open(session.OpenRequest{User: ann.User, Origin: ann.Origin, Conn: 5, Known: session.ByAccount})

	do(g, server, account.Ban, &account.BanRequest{User: bob.User, Banned: true, Reason: "cheating",
		Until: g.Micros() + time.Hour.Microseconds()})
	refuse(g, server, account.Ban, &account.BanRequest{User: bob.User, Banned: true, Until: 1})
	do(g, server, account.Find, &account.FindRequest{User: bob.User})
	do(g, server, account.Find, &account.FindRequest{Name: "anna"})
	do(g, ann, account.Find, &account.FindRequest{})
	refuse(g, server, account.Find, &account.FindRequest{Name: "nobody"})
	g.step("logout").ok(g.accounts.Logout(g.ctx, ann.User, id(0x11), true, g.Micros()+time.Hour.Microseconds()))
	g.step("get").ok(g.accounts.Get(g.ctx, ann.User))
	g.snapshot()
	g.pass(time.Hour)
	do(g, server, account.LogoutAll, &account.LogoutRequest{User: bob.User})
	g.step("end_others").ok(g.accounts.EndOthers(g.ctx, g.cat.User))

	once := account.SingleUse{Digest: id(0x12), Life: time.Hour, RetryWindow: time.Second}
	g.step("spend").ok(g.accounts.Spend(g.ctx, once))
	g.step("spend").fails(g.accounts.Spend(g.ctx, once))

	page := do(g, server, account.Search, &account.SearchRequest{Limit: 2})
	do(g, server, account.Search, &account.SearchRequest{Cursor: page.Next})
	do(g, server, account.Search, &account.SearchRequest{Text: "Anna", Field: account.ByDisplayName})
	g.step("after").ok(g.accounts.After(g.ctx, bob.User, 2))
	g.step("census").ok(g.accounts.Census(g.ctx, grid.SlotOf(ann.User[:]), []grid.ID{ann.User, id(0x13)}, g.Micros()))
	g.erase(ann)
}

func playAccountImports(g *game) {
	// The account takes a username and a login from existing players.
	x := account.Account{User: id(0x21), Username: "dan", DisplayName: "Imported",
		Identities: []account.Identity{{Provider: account.Email, ID: "old@example.com"},
			{Provider: account.Custom, ID: "cat-custom"}},
		Secret:  []byte("$2a$04$abcdefghijklmnopqrstuuFkqCYl1sZhFcdBXBznR1I2LdekaY3XO"),
		Renamed: 1_700_000_002, Verified: 1_700_000_003}
	items := map[*bulk.Set][]bulk.Item{}
	x.ImportItems(1_700_000_001_000_004, 0, func(set *bulk.Set, key, value []byte) {
		items[set] = append(items[set], g.item(key, value, nil))
	})
	g.importItems(account.ImportedOwners, items[account.ImportedOwners]...)
	g.importItems(account.ImportedAccounts, items[account.ImportedAccounts]...)
	key, value := account.TombstoneItem(id(0x22))
	g.importItems(account.ImportedTombstones, g.item(key, value, nil))
	g.step("authenticate").ok(g.accounts.Authenticate(g.ctx, &x, "old password"))
	g.step("many").ok(g.accounts.Many(g.ctx, []grid.ID{g.dan.User, g.cat.User}, []string{"dan"}))

	state := []byte("state")
	g.bulk(nil, bulk.Request{Action: bulk.SetState, Data: state})
	g.bulk(nil, bulk.Request{Action: bulk.GetState})
	g.bulk(nil, bulk.Request{Action: bulk.PutBlock, State: state, Set: "set", Manifest: 2, Block: 3,
		Data: []byte("block")})
	g.bulk(nil, bulk.Request{Action: bulk.GetBlock, State: state, Set: "set", Manifest: 2, Block: 3})
	g.bulk(nil, bulk.Request{Action: bulk.Prune, State: state, Manifest: 4})
}

func bound(c grid.Caller) session.ConfirmRequest {
	return session.ConfirmRequest{User: c.User, Session: c.Session, Origin: c.Origin, Conn: c.Conn}
}

// bound asks whether a session still belongs to its connection.
func (g *game) bound(c grid.Caller) {
	reply, err := g.step("session.bound").calls.Query(g.ctx, grid.SlotOf(c.User[:]), session.KindBound,
		encode(new(bound(c))))
	decoded(g, session.DecodeBoundReply, reply, err)
}

// resume moves a player's first session to a connection on another node.
func (g *game) resume(c grid.Caller, refresh grid.ID) grid.Caller {
	c.Origin, c.Conn = grid.OriginOf(4, 9), c.Conn+1000
	r := session.ResumeRequest{User: c.User, Session: c.Session, Origin: c.Origin, Conn: c.Conn,
		Secret: secret(c.Username), Next: secret("next"), Refresh: refresh}
	if refresh != (grid.ID{}) {
		r.RefreshUntil = g.Micros() + time.Hour.Microseconds()
	}
	send(g, "session.resume", c.User, session.KindResume, &r, session.DecodeResumeReply)
	return c
}

func skip(in *pack.Cursor) (struct{}, error) {
	in.Skip()
	return struct{}{}, in.Done()
}

func playSessions(g *game) {
	ann, bob, cat, server := g.ann, g.bob, g.cat, g.server
	until := g.Micros() + time.Hour.Microseconds()
	token := session.TokenID(ann.Session, [8]byte{1, 2, 3, 4, 5, 6, 7, 8})
	g.open(session.OpenRequest{User: id(0x31), Origin: grid.OriginOf(1, 7), Conn: 1})
	g.open(session.OpenRequest{User: server.User, Origin: grid.OriginOf(2, 7), Conn: 2, Secret: secret("s"),
		Server: true})
	second := g.open(session.OpenRequest{User: ann.User, Origin: grid.OriginOf(2, 7), Conn: 3, Secret: secret("2"),
		Spend: token, SpendUntil: until, Known: session.ByIdentity})
	g.open(session.OpenRequest{User: bob.User, Origin: grid.OriginOf(3, 7), Conn: 4, Secret: secret("3"),
		Known: session.ByLogin, Login: session.Login{ID: id(0x32), Version: account.FirstVersion}})
	g.open(session.OpenRequest{User: g.dan.User, Origin: grid.OriginOf(1, 7), Conn: 5, Secret: secret("4"),
		Known: session.ByAccount, Single: true})
	left := session.OpenRequest{User: g.dan.User, Origin: grid.OriginOf(1, 7), Conn: 6, Known: session.ByAccount,
		Single: true, Left: g.dan.Session}
	g.step("session.open").fails(g.calls.Repeat(g.ctx, left.Left.Slot(), session.KindOpen, encode(&left)))

	do(g, ann, session.Track, &session.TrackRequest{Key: room("lobby"), Status: "here"})
	old := ann
	ann = g.resume(ann, session.TokenID(ann.Session, [8]byte{9}))
	g.snapshot()
	g.bound(old)
	g.bound(ann)
	refuse(g, old, session.Untrack, &session.UntrackRequest{Key: room("lobby")})
	send(g, "session.confirm", ann.User, session.KindConfirm, new(bound(ann)), grid.DecodeNothing)
	send(g, "session.detach", ann.User, session.KindDetach,
		&session.DetachRequest{User: ann.User, Origin: second.Origin,
			Conn: second.Conn, Grace: time.Minute.Microseconds()}, skip)
	do(g, ann, session.List, &session.ListRequest{})
	do(g, server, session.List, &session.ListRequest{User: ann.User, After: ann.Session})
	refuse(g, bob, session.List, &session.ListRequest{User: ann.User})
	do(g, server, session.Online, &session.OnlineRequest{Users: []grid.ID{ann.User, id(0x33), bob.User}})
	g.step("users").ok(session.EachUsers(g.ctx, g.calls, ann.Session.Slot(), func(users []session.User) error {
		g.show(users)
		return nil
	}))
	g.snapshot()
	g.pass(time.Minute)

	do(g, cat, party.Create, &party.SettingsRequest{Party: id(0x34), Size: 2})
	next := g.open(session.OpenRequest{User: cat.User, Origin: grid.OriginOf(2, 7), Conn: 7, Secret: secret("5")})
	send(g, "session.release", cat.User, session.KindRelease,
		&session.ReleaseRequest{User: cat.User, Origin: next.Origin,
			Conn: next.Conn, Sent: g.Micros(), Exited: grid.Fences{grid.OriginOf(1, 8), grid.OriginOf(5, 2)}},
		grid.DecodeNothing)
	g.step("has_seat").ok(g.services.HasSeat(g.ctx, cat.User, []byte(party.Key(id(0x34)))))
	do(g, next, session.End, &session.EndRequest{Session: cat.Session})
	do(g, server, session.End, &session.EndRequest{User: bob.User, Session: bob.Session})
	do(g, ann, session.End, &session.EndRequest{})
}

func room(name string) string { return string(grid.AppendKey(nil, grid.StreamRoom, name)) }

func playStreams(g *game) {
	ann, bob, cat, server := g.ann, g.bob, g.cat, g.server
	lobby, status := room("lobby"), grid.StatusKey(nil, ann.User)
	do(g, ann, session.Track, &session.TrackRequest{Key: lobby, Status: "first"})
	do(g, ann, session.Track, &session.TrackRequest{Key: lobby, Status: "second"})
	g.calls.SetStateLimits(grid.Limits{grid.StreamsPerSessionBound: 2})
	do(g, bob, session.Track, &session.TrackRequest{Key: lobby})
	do(g, cat, session.Track, &session.TrackRequest{Key: lobby, Hidden: true})
	do(g, ann, session.Track, &session.TrackRequest{Key: string(status), Status: "online"})
	refuse(g, ann, session.Track, &session.TrackRequest{Key: room("third")})
	refuse(g, bob, session.Track, &session.TrackRequest{Key: string(status)})
	do(g, bob, session.Enter, &session.TrackRequest{Key: grid.DirectKey(bob.User, cat.User), Status: "typing"})
	do(g, cat, session.Enter, &session.TrackRequest{Key: grid.DirectKey(bob.User, cat.User), Hidden: true})
	own := string(grid.AppendKey(nil, grid.StreamCustom, "own"))
	do(g, server, session.Join,
		&session.JoinRequest{User: g.dan.User, Session: g.dan.Session, Key: own, Status: "added"})
	do(g, server, session.Join, &session.JoinRequest{User: g.dan.User, Key: party.Key(id(0x41)), Hidden: true})
	refuse(g, server, session.Join, &session.JoinRequest{User: g.dan.User, Session: ann.Session, Key: own})
	g.snapshot()

	page := do(g, ann, presence.List, &presence.ListRequest{Key: []byte(lobby), Limit: 1})
	do(g, ann, presence.List, &presence.ListRequest{Key: []byte(lobby), After: page.Next})
	refuse(g, ann, presence.List, &presence.ListRequest{Key: []byte(lobby), Limit: -1})
	do(g, ann, presence.Count, &presence.CountRequest{Key: []byte(lobby)})
	g.step("hidden").ok(presence.ListHidden(g.ctx, g.calls,
		presence.ListRequest{Key: []byte(lobby), After: 1, Limit: 5}))
	g.step("lookup").ok(presence.Lookup(g.ctx, g.calls, []byte(lobby), ann.Session))
	g.step("lookup").ok(presence.Lookup(g.ctx, g.calls, []byte(lobby), cat.Session))
	do(g, bob, session.Online, &session.OnlineRequest{Users: []grid.ID{ann.User, cat.User}})
	list := pack.AppendInt(pack.AppendNil(pack.AppendBytes(pack.AppendArray(nil, 3), status)), 5)
	g.step("stamped_list").ok(g.calls.Query(g.ctx, ann.Session.Slot(), presence.KindStampedList, list))

	do(g, ann, session.Untrack, &session.UntrackRequest{Key: string(status)})
	do(g, server, session.Leave, &session.LeaveRequest{User: bob.User, Key: grid.DirectKey(bob.User, cat.User)})
	do(g, server, session.Leave, &session.LeaveRequest{User: bob.User, Session: bob.Session, Key: lobby})
	do(g, ann, function.Call, &function.Request{Name: "name", Payload: "payload", Query: "a=b"})
	do(g, ann, custom.Publish, &custom.Request{Name: "name", Properties: map[string]string{"a": "b", "c": "d"},
		Timestamp: 5, ID: id(0x42)})
}

// playSlots covers the commands that belong to no feature.
func playSlots(g *game) {
	ann, at := g.ann, g.ann.Session.Slot()
	g.verbose = true
	do(g, ann, session.Track, &session.TrackRequest{Key: room("lobby")})
	g.step("slot.settle").ok(g.calls.Repeat(g.ctx, at, slot.KindSettle, slot.AppendSettle(nil, uint64(g.Micros()-2e6))))

	settings := party.SettingsRequest{Party: id(0x51), Size: 2}
	create := func(seq, low uint64, mark uint32) ([]byte, error) {
		return g.calls.CallNumbered(g.ctx, ann, party.KindCreate, &settings,
			grid.RequestID{Client: id(0x52), Seq: seq, Low: low, Mark: mark})
	}
	g.step("first").ok(create(5, 4, 6))
	g.step("retried").ok(create(5, 4, 6))
	g.step("reused").fails(create(5, 4, 7))
	g.step("rejected").fails(create(6, 6, 8))
	g.step("forgotten").fails(create(5, 4, 6))
	g.step("unknown").fails(g.calls.Repeat(g.ctx, at, 0x7fff, pack.AppendArray(nil, 0)))
	// Each feature with a state words this error in its own way.
	for _, kind := range []grid.Kind{0x01df, 0x02df, 0x03df, 0x04df, 0x05df, 0x0ddf, 0x0edf, 0x13df, 0x14df, 0x20df,
		0x21df, 0x22df, 0x23df, 0x32df, 0x33df} {
		g.step("unknown").fails(g.calls.Command(g.ctx, at, kind, pack.AppendArray(nil, 0)))
	}

	sweep := slot.Sweep{Origin: ann.Origin + 1, Grace: time.Minute.Microseconds()}
	g.fences = g.fences.With(sweep.Origin)
	g.step("slot.sweep").ok(g.calls.Repeat(g.ctx, at, slot.KindSweep, sweep.Append(nil)))
	g.snapshot()
	g.pass(time.Minute)

	// Package shard executes the steps of a migration, so here they are only encoded and decoded.
	for _, op := range slot.Commands() {
		if slot.IsMove(op.Kind) {
			body := (&slot.Move{Epoch: 1, Number: 2, Sum: 3, Grace: 4, Data: []byte("data")}).Append(nil)
			g.step(op.Name).line("command %04x %s", uint16(op.Kind), hexOf(body))
			var move slot.Move
			g.ok(move.Decode(body), &move)
		}
	}
}
