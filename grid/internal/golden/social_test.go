package golden_test

import (
	"log/slog"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/chat/history"
	"github.com/thronggrid/throng/grid/core/bulk"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/core/walk"
	"github.com/thronggrid/throng/grid/directory"
	"github.com/thronggrid/throng/grid/friend"
	"github.com/thronggrid/throng/grid/group"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/notification"
	"github.com/thronggrid/throng/grid/party"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/record/outbox"
	"github.com/thronggrid/throng/grid/session"
)

func playParties(g *game) {
	ann, bob, cat, dan := g.ann, g.bob, g.cat, g.dan
	p := id(0x61)
	member := func(c grid.Caller) *party.MemberRequest { return &party.MemberRequest{Party: p, Session: c.Session} }
	do(g, ann, party.Create,
		&party.SettingsRequest{Party: p, Size: 3, Label: `{"mode":"duel"}`})
	refuse(g, bob, party.Create, &party.SettingsRequest{Party: p, Size: 2})
	refuse(g, bob, party.Create, &party.SettingsRequest{Party: id(0x62), Size: 1 << 20})
	g.calls.SetStateLimits(grid.Limits{grid.StreamsPerSessionBound: 40})
	do(g, dan, party.Create, &party.SettingsRequest{Party: id(0x62), Hidden: true, Size: 1})
	refuse(g, bob, party.Join, &party.Request{Party: id(0x62)})
	do(g, bob, party.Join, &party.Request{Party: p})
	do(g, bob, party.Join, &party.Request{Party: p})
	do(g, cat, party.Join, &party.Request{Party: p})
	do(g, cat, account.DisplayName, &account.RenameRequest{Name: "Kitty"})
	g.snapshot()
	g.pass(3 * time.Second)
	do(g, ann, party.Get, &party.Request{Party: p})
	refuse(g, bob, party.Get, &party.Request{Party: p})
	refuse(g, bob, party.Accept, member(cat))
	refuse(g, ann, party.Accept, member(dan))
	do(g, ann, party.Accept, member(bob))
	do(g, ann, party.Remove, member(cat))
	refuse(g, ann, party.Remove, member(cat))
	refuse(g, ann, party.Remove, member(ann))
	do(g, ann, party.Update,
		&party.SettingsRequest{Party: p, Open: true, Label: `{"mode":"team"}`})
	do(g, cat, party.Join, &party.Request{Party: p})
	do(g, dan, party.List, &directory.Search{Query: "+label.mode:team", Open: new(true), Min: 1, Max: 4, Limit: 5,
		Cursor: make([]byte, 16), Label: new(`{"mode":"team"}`), Authoritative: new(false)})
	g.step("keys").ok(walk.Keys(g.ctx, g.calls, party.KindKeys,
		walk.KeyRange{Prefix: "\x06", After: "\x06\x01", Limit: 1}))
	relay(g, ann, match.Send, &match.SendRequest{Key: party.Key(p), OpCode: 7, Data: []byte("data")})
	do(g, g.server, party.Promote, member(bob))
	g.snapshot()
	do(g, bob, party.Remove, member(cat))
	do(g, bob, party.Leave, &party.Request{Party: p})
	do(g, ann, party.Close, &party.Request{Party: p})
	refuse(g, ann, party.Close, &party.Request{Party: p})
}

func playChat(g *game) {
	ann, bob, server, lobby := g.ann, g.bob, g.server, room("lobby")
	do(g, ann, session.Track, &session.TrackRequest{Key: lobby})
	do(g, ann, chat.Send, &chat.SendRequest{Key: lobby, Content: "first"})
	do(g, bob, session.Track, &session.TrackRequest{Key: lobby})
	do(g, bob, chat.Send, &chat.SendRequest{Key: lobby, Content: "second"})
	do(g, server, chat.Send, &chat.SendRequest{Key: lobby, Content: "third"})
	refuse(g, bob, chat.Send, &chat.SendRequest{Key: lobby})
	do(g, ann, chat.Update, &chat.UpdateRequest{Key: lobby, Seq: 1, Content: "edited"})
	refuse(g, bob, chat.Update, &chat.UpdateRequest{Key: lobby, Seq: 1, Content: "forged"})
	refuse(g, bob, chat.Remove, &chat.RemoveRequest{Key: lobby, Seq: 9})
	do(g, server, chat.Remove, &chat.RemoveRequest{Key: lobby, Seq: 2})

	g.calls.SetStateLimits(grid.Limits{grid.ChannelsBound: 77})
	do(g, server, chat.Send, &chat.SendRequest{Key: lobby, Content: "fourth"})
	refuse(g, ann, chat.Send, &chat.SendRequest{Key: room("new"), Content: "too many rooms"})
	g.calls.SetStateLimits(grid.Limits{grid.TailBytesBound: 8 << 10})
	do(g, server, chat.Send, &chat.SendRequest{Key: lobby, Content: "fifth"})
	bob.Shadowed = true
	do(g, bob, chat.Send, &chat.SendRequest{Key: lobby, Content: "hidden"})
	do(g, bob, chat.Update, &chat.UpdateRequest{Key: lobby, Seq: 6, Content: "still hidden"})

	relay(g, ann, chat.Signal, &chat.SignalRequest{Key: lobby, Content: "typing"})
	relay(g, bob, chat.Signal, &chat.SignalRequest{Key: lobby, Content: "done", Time: 5, Edits: 4, Removes: true})
	do(g, ann, chat.History, &chat.HistoryRequest{Key: lobby, From: 1})
	do(g, server, chat.History, &chat.HistoryRequest{Key: lobby, From: 6, Limit: 2, Backward: true})
	refuse(g, ann, chat.History, &chat.HistoryRequest{Key: lobby, Limit: -1})
	do(g, ann, chat.Info, &chat.InfoRequest{Key: lobby})
	do(g, server, chat.Sent, &walk.Request{User: ann.User})
	g.step("keys").ok(walk.Keys(g.ctx, g.calls, chat.KindKeys, walk.KeyRange{Limit: 5}))

	at, effects := grid.SlotOf(lobby), new(grid.Effects)
	turn := grid.Turn{Slot: at, Stamp: g.Micros(), Effects: effects}
	g.step("announce").slots[at].Announce(&turn, "", 10, func(nodes []uint32) []uint32 { return nodes })
	g.Forward(effects)
	g.ok()
	g.erase(ann)
}

// archive does the work of a node's archiver for one channel.
func (g *game) archive(key string) {
	at := grid.SlotOf(key)
	rows, done := g.step("archive").slots[at].Backlog(1 << 20)
	g.ok(g.services.Archive.Store(rows))
	g.applyAll(at, done)
}

// evict removes a channel from memory.
func (g *game) evict(key string) {
	at := grid.SlotOf(key)
	rows, done := g.step("evict").slots[at].Idle(g.Micros())
	g.ok(g.loader.BeforeEvict(g.ctx, rows))
	g.applyAll(at, done)
}

func (g *game) applyAll(at grid.Slot, commands []grid.Done) {
	for _, d := range commands {
		g.apply(slot.Command{Slot: at, Kind: d.Kind, Body: d.Body})
	}
	g.ok()
}

func playChatArchive(g *game) {
	ann, bob, server, lobby := g.ann, g.bob, g.server, room("lobby")
	do(g, ann, session.Track, &session.TrackRequest{Key: lobby})
	for _, content := range []string{"first", "second", "third"} {
		do(g, ann, chat.Send, &chat.SendRequest{Key: lobby, Content: content})
	}
	do(g, ann, chat.Update, &chat.UpdateRequest{Key: lobby, Seq: 2, Content: "edited"})
	do(g, ann, session.Untrack, &session.UntrackRequest{Key: lobby})
	g.archive(lobby)
	g.evict(lobby)
	g.snapshot()
	do(g, bob, chat.History, &chat.HistoryRequest{Key: lobby, From: 1, Limit: 10})
	do(g, bob, chat.Info, &chat.InfoRequest{Key: lobby})
	do(g, server, chat.Sent, &walk.Request{User: ann.User})
	do(g, server, chat.Send, &chat.SendRequest{Key: lobby, Content: "loads the channel"})
	do(g, server, chat.Remove, &chat.RemoveRequest{Key: lobby, Seq: 1})
	g.archive(lobby)
	g.evict(lobby)
	do(g, bob, session.Track, &session.TrackRequest{Key: lobby})
	g.step("recall").ok(chat.Recall(g.ctx, g.calls, lobby))

	old := room("imported")
	g.importItems(history.Imported,
		g.item(history.ImportedItem(old,
			&chat.Message{Time: 1_700_000_001e6, Sender: ann.User, Session: 1, Content: "old",
				Username: "oldann", Changed: 1_700_000_002e6, ImportedID: id(0x71)})),
		g.item(history.ImportedItem(old, &chat.Message{Time: 1_700_000_003e6, Sender: bob.User, Session: 1,
			Note: chat.NoteJoined, ImportedID: id(0x72)})))
	do(g, ann, chat.Find, &chat.FindRequest{Key: old, ImportedID: id(0x72)})
	do(g, server, chat.Update, &chat.UpdateRequest{Key: old, Seq: 1, Content: "new", ImportedID: id(0x71)})
	do(g, server, chat.Remove, &chat.RemoveRequest{Key: old, Seq: 2, ImportedID: id(0x72)})
	g.archive(old)
	do(g, ann, chat.History, &chat.HistoryRequest{Key: old, From: 1})
	g.erase(ann)

	// Without an archive, senders are looked up with another query.
	for _, op := range chat.Feature.Ops(grid.Services{Calls: g.calls}) {
		if q := (walk.Request{User: bob.User}); op.Kind == chat.KindSent {
			g.step(op.Name).ok(op.Serve(g.ctx, &server, cursorOf(&q), q.Fields(), nil))
		}
	}
}

func playFriends(g *game) {
	ann, bob, cat, dan, server := g.ann, g.bob, g.cat, g.dan, g.server
	users := func(c grid.Caller) *friend.ChangeRequest { return &friend.ChangeRequest{Users: []grid.ID{c.User}} }
	do(g, ann, friend.Add, &friend.ChangeRequest{Names: []string{"bob"}, Metadata: `{"met":"lobby"}`})
	refuse(g, ann, friend.Add, users(ann))
	refuse(g, ann, friend.Add, &friend.ChangeRequest{Names: []string{"bob"}, Metadata: "[]"})
	do(g, bob, friend.List, &friend.ListRequest{State: new(friend.Received)})
	do(g, bob, friend.Add, users(ann))
	do(g, bob, friend.Add, &friend.ChangeRequest{Users: []grid.ID{ann.User}, Metadata: `{"note":1}`, Note: true})
	do(g, server, friend.Add, &friend.ChangeRequest{For: bob.User, Users: []grid.ID{cat.User}, Provider: "steam"})
	do(g, dan, friend.Add, users(bob))
	do(g, bob, friend.Add, users(dan))
	page := do(g, bob, friend.List, &friend.ListRequest{Limit: 2})
	do(g, bob, friend.List, &friend.ListRequest{Cursor: page.Next})
	do(g, server, friend.List, &friend.ListRequest{User: bob.User, Among: []grid.ID{cat.User, id(0x81)}})
	others := do(g, ann, friend.OfFriends, &friend.OfFriendsRequest{Limit: 1})
	do(g, server, friend.OfFriends, &friend.OfFriendsRequest{User: ann.User, Cursor: others.Next})
	do(g, ann, friend.Add, users(dan))
	do(g, cat, friend.Add, users(ann))
	do(g, cat, friend.Remove, users(ann))
	do(g, cat, session.Enter, &session.TrackRequest{Key: grid.DirectKey(ann.User, cat.User)})
	do(g, ann, friend.Block, users(cat))
	do(g, ann, friend.Count, &friend.CountRequest{Users: []grid.ID{ann.User, bob.User, id(0x81)}})
	do(g, bob, friend.Remove, users(dan))

	list := friend.ImportedList{User: id(0x82)}
	blocked := friend.Entry{User: dan.User, State: friend.Blocked, Updated: 1_700_000_003e6}
	g.importRows(bulk.Rows(friend.Table),
		list.Add(friend.Entry{User: bob.User, Updated: 1_700_000_002e6, Metadata: `{"old":true}`}, 1_700_000_001e6),
		list.Add(blocked, blocked.Updated), list.BlockedRow(blocked))
	counts, _ := list.CountRow()
	g.importRows(bulk.Rows(friend.Counts), counts)
	do(g, server, friend.List, &friend.ListRequest{User: list.User})
	g.erase(ann)
}

func playGroups(g *game) {
	ann, bob, cat, dan, server := g.ann, g.bob, g.cat, g.dan, g.server
	clan := id(0x91)
	users := func(c grid.Caller) *group.UsersRequest {
		return &group.UsersRequest{Group: clan, Users: []grid.ID{c.User}}
	}
	texts := group.Texts{Description: "description", Language: "de", AvatarURL: "avatar", Metadata: `{"a":1}`}
	do(g, server, group.Create, &group.CreateRequest{ID: clan, User: ann.User, Name: "Clan", Texts: texts, Most: 7})
	open := do(g, bob, group.Create, &group.CreateRequest{Name: "Open", Open: true}).Group.ID
	refuse(g, bob, group.Create, &group.CreateRequest{Name: "Clan"})
	refuse(g, bob, group.Create, &group.CreateRequest{Most: -1})
	do(g, cat, group.Join, &group.OneRequest{Group: open})
	do(g, bob, group.Join, &group.OneRequest{Group: clan})
	do(g, server, group.Join, &group.OneRequest{Group: clan, User: cat.User})
	do(g, ann, group.Ban, users(cat))
	do(g, dan, group.Join, &group.OneRequest{Group: clan})
	do(g, ann, group.Add, users(bob))
	do(g, bob, session.Enter, &session.TrackRequest{Key: string(grid.AppendKey(nil, grid.StreamGroup, clan[:]))})
	do(g, ann, group.Rank, &group.RankRequest{Group: clan, Users: []grid.ID{bob.User}, State: group.Admin, Up: true})
	do(g, server, group.Update, &group.UpdateRequest{Group: clan, Name: new("Guild"), Description: new("text"),
		Language: new("fr"), AvatarURL: new("image"), Metadata: new(`{"b":2}`), Open: new(true), Most: 9,
		Creator: bob.User})
	refuse(g, dan, group.Update, &group.UpdateRequest{Group: clan, Most: 2})

	page := do(g, dan, group.List, &group.ListRequest{Limit: 1})
	do(g, dan, group.List, &group.ListRequest{Cursor: page.Next})
	do(g, dan, group.List, &group.ListRequest{Language: "fr", Open: new(true), Members: 5})
	do(g, dan, group.List, &group.ListRequest{Name: "gui%"})
	do(g, dan, group.List, &group.ListRequest{From: clan})
	members := do(g, dan, group.ListMembers, &group.MembersRequest{Group: clan, Limit: 2})
	do(g, dan, group.ListMembers, &group.MembersRequest{Group: clan, Cursor: members.Next})
	do(g, dan, group.ListMembers, &group.MembersRequest{Group: clan, State: group.Banned})
	do(g, dan, group.Places, &group.PlacesRequest{User: bob.User, Limit: 1})
	do(g, dan, group.Places, &group.PlacesRequest{State: group.Request})
	refuse(g, ann, group.Leave, &group.OneRequest{Group: clan})
	do(g, dan, group.Leave, &group.OneRequest{Group: clan})
	do(g, ann, group.Kick, users(bob))
	do(g, bob, group.Delete, &group.DeleteRequest{Group: open})

	old := group.Group{ID: id(0x92), Creator: dan.User, Name: "Old", Texts: texts, Open: true, Members: 1,
		Most:    1 << 20,
		Created: 1_700_000_001e6, Updated: 1_700_000_002e6}
	row, name := group.ImportedRows(old, 3, 4)
	g.importRows(bulk.Rows(group.Groups), row)
	g.importRows(bulk.Rows(group.Names), name)
	g.importRows(bulk.Rows(group.Members),
		group.ImportedMemberRow(old.ID,
			group.Standing{User: ann.User, State: group.Superadmin, Since: 1_700_000_003e6}))
	do(g, cat, group.Join, &group.OneRequest{Group: old.ID})
	g.erase(ann)
	do(g, dan, group.Get, &group.GetRequest{Groups: []grid.ID{clan, old.ID}})

	// The sweeper reads a row of the outbox, as if a crash had left it behind.
	g.step("outbox").ok(g.Update(g.ctx, func(tx record.Tx) error { return tx.Put(outbox.Table, g.lastOutboxRow) }))
	g.pass(time.Minute)
	g.step("sweep").ok(outbox.Sweep(g.ctx, &g.services, slog.New(slog.DiscardHandler)))
}

func playNotifications(g *game) {
	ann, bob, server := g.ann, g.bob, g.server
	note := func(n byte, persistent bool) notification.Notification {
		return notification.Notification{ID: id(n), Subject: "subject", Content: `{"a":1}`, Code: int(n),
			Sender:     g.cat.User,
			Persistent: persistent}
	}
	do(g, server, notification.Send,
		&notification.SendRequest{Users: []grid.ID{ann.User, bob.User}, Notification: note(1, true)})
	do(g, server, notification.Send, &notification.SendRequest{Users: []grid.ID{ann.User},
		Notification: notification.Notification{Subject: "plain", Content: "{}", Code: 9, Persistent: true}})
	do(g, server, notification.Send,
		&notification.SendRequest{Users: []grid.ID{bob.User}, Notification: note(2, false)})
	do(g, server, notification.Send, &notification.SendRequest{Notification: note(3, false), Cursor: []byte{0, 1}})
	do(g, server, notification.Send, &notification.SendRequest{Notification: note(4, true)})
	do(g, server, notification.Send, &notification.SendRequest{Notification: note(5, true)})
	refuse(g, server, notification.Send,
		&notification.SendRequest{Notification: notification.Notification{Subject: "a"}})
	do(g, server, notification.Edit, &notification.EditRequest{Changes: []notification.Change{
		{User: ann.User, ID: id(1), Subject: "edited", Content: `{"b":2}`, Sender: g.dan.User},
		{User: ann.User, ID: id(5), Subject: "own copy"}}})
	refuse(g, server, notification.Edit,
		&notification.EditRequest{Changes: []notification.Change{{ID: id(1), Subject: "a"}}})
	refuse(g, server, notification.Edit,
		&notification.EditRequest{Changes: []notification.Change{{ID: id(1), Content: "a"}}})
	page := do(g, ann, notification.List, &notification.ListRequest{Limit: 3})
	do(g, server, notification.List, &notification.ListRequest{User: ann.User, Cursor: page.Next})
	do(g, server, notification.Get, &notification.GetRequest{User: ann.User, IDs: []grid.ID{id(1), id(4), id(5)}})
	do(g, ann, notification.Delete, &notification.DeleteRequest{IDs: []grid.ID{id(1), id(4)}})
	refuse(g, ann, notification.Delete, &notification.DeleteRequest{User: bob.User, IDs: []grid.ID{id(1)}})
	do(g, server, notification.Delete, &notification.DeleteRequest{User: bob.User, IDs: []grid.ID{id(5)}})
	do(g, server, notification.Withdraw, &notification.WithdrawRequest{ID: id(4)})
	do(g, server, notification.Withdraw, &notification.WithdrawRequest{ID: id(4)})
	g.step("broadcasts").ok(notification.Broadcasts(g.ctx, g.node, 5, nil))

	list, old := notification.ImportedList{User: g.dan.User}, note(6, true)
	old.Code, old.Created = -2, 1_700_000_001e6
	g.importRows(bulk.Rows(notification.Table), list.Add(&old))
	counts, _ := list.CountRow()
	g.importRows(bulk.Rows(notification.Counts), counts)
	do(g, g.dan, notification.List, &notification.ListRequest{})
	g.erase(ann)
}
