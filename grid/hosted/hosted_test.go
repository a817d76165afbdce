package hosted_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/directory"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/friend"
	"github.com/thronggrid/throng/grid/hosted"
	"github.com/thronggrid/throng/grid/lobby"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/grid/session"
)

func wantCode(t *testing.T, err error, code fault.Code, text string) {
	t.Helper()
	if fault.CodeOf(err) != code || !strings.Contains(err.Error(), text) {
		t.Fatalf("got %v, want %v with %q", err, code, text)
	}
}

func TestRetriedCreateAppliesOnce(t *testing.T) {
	for _, code := range []string{"", "a b"} {
		w := newWorld(t)
		ann := w.player("ann")
		r := hosted.CreateRequest{Limit: 2, Code: code, Nonce: grid.ID{1}}
		first, err := do(w, ann, hosted.Create, &r)
		w.want(err, nil)
		// The second retry comes from a new session, and the third is a delayed one of the old session.
		later := w.connect(ann.User, w.Origin())
		for _, c := range []*grid.Caller{ann, later, ann} {
			again, err := do(w, c, hosted.Create, &r)
			if again != first || err != nil {
				t.Fatalf("got %v (%v), and at first %v", again, err, first)
			}
		}
		w.wantHost(first.ID, later, 2)
		found, err := do(w, ann, hosted.Find, &hosted.FindRequest{Code: strings.ToLower(first.Code)})
		if found != first || err != nil || w.Sizes().Of("hosted_matches").Count != 1 {
			t.Fatalf("found %v (%v), want only %v", found, err, first)
		}
		r.Code = first.Code
		_, err = do(w, w.player("bob"), hosted.Create, &r)
		w.want(err, lobby.ErrCodeTaken)
	}
}

func TestBadRequestsAreRefused(t *testing.T) {
	w := newWorld(t)
	ann, bob := w.player("ann"), w.player("bob")
	for text, r := range map[string]hosted.CreateRequest{
		"a limit of 0":   {},
		"a limit of 257": {Limit: hosted.PlayersMax + 1},
		"a label of":     {Limit: 2, Label: strings.Repeat("x", hosted.LabelBytesMax+1)},
		"not UTF-8":      {Limit: 2, Label: "\xff"},
		"a code of":      {Limit: 2, Code: strings.Repeat("x", lobby.CodeBytesMax+1)},
		"only spaces":    {Limit: 2, Code: " "},
		"a wait of":      {Limit: 2, WaitMs: int(hosted.WaitMax.Milliseconds()) + 1},
	} {
		_, err := do(w, ann, hosted.Create, &r)
		wantCode(t, err, fault.InvalidArgument, text)
	}
	id := w.start(hosted.CreateRequest{Limit: 2}, ann)
	_, err := do(w, ann, hosted.Store,
		&hosted.StoreRequest{ID: id, Term: 1, Data: make([]byte, hosted.SnapshotBytesMax+1)})
	wantCode(t, err, fault.InvalidArgument, "a snapshot of")
	_, err = do(w, bob, hosted.List, &hosted.ListRequest{Limit: 101})
	wantCode(t, err, fault.InvalidArgument, "limit")
	for _, c := range []*grid.Caller{ann, bob} {
		_, err = do(w, c, session.Enter, &session.TrackRequest{Key: string(match.Key(id)), Hidden: true})
		wantCode(t, err, fault.InvalidArgument, "hidden")
	}
}

// Below its level, the stream of a hosted match was an ordinary one, which a backend could use.
func TestOldCommandsSeeAnOrdinaryStream(t *testing.T) {
	w := newWorld(t)
	ann := w.player("ann")
	w.SetLevel(grid.HostedLevel - 1)
	id := match.NewID(match.Hosted, grid.ID{1})
	_, err := do(w, &backend, session.Join, &session.JoinRequest{User: ann.User, Key: string(match.Key(id))})
	if err != nil || len(w.members(id)) != 1 {
		t.Fatalf("%v, with the members %v", err, w.members(id))
	}
}

func TestCodeIsFoundHoweverItIsTyped(t *testing.T) {
	for _, createdAt := range []uint64{7, 8} {
		w := newWorld(t)
		w.SetLevel(createdAt)
		ann, bob := w.player("ann"), w.player("bob")
		id := w.start(hosted.CreateRequest{Limit: 2, Code: "ab-12"}, ann)
		w.SetLevel(8)
		forms := []string{"AB-12", "ab - 12"}
		if createdAt == 8 {
			forms = append(forms, "ab12", "ａｂ－１２", "AB‑12", "ａｂー12")
		}
		for _, form := range forms {
			found, err := do(w, bob, hosted.Find, &hosted.FindRequest{Code: form})
			if err != nil || found.ID != id {
				t.Errorf("%q from level %d: %v", form, createdAt, err)
			}
		}
	}
}

func TestGuessesAreLimited(t *testing.T) {
	w := newWorld(t)
	ann, bob := w.player("ann"), w.player("bob")
	w.start(hosted.CreateRequest{Limit: 2, Code: "RIGHT"}, ann)
	find := func(c *grid.Caller, code string) error {
		_, err := do(w, c, hosted.Find, &hosted.FindRequest{Code: code})
		return err
	}
	for i := range lobby.GuessBurstMax {
		w.want(find(bob, "RIGHT"), nil)
		w.want(find(bob, fmt.Sprint(i)), lobby.ErrUnknownCode)
	}
	_, create := do(w, bob, hosted.Create, &hosted.CreateRequest{Limit: 2, Code: "RIGHT"})
	refusals := []error{create, find(bob, "WRONG"), find(w.connect(bob.User, w.Origin()), "RIGHT")}
	for _, err := range refusals {
		wantCode(t, err, fault.ResourceExhausted, "too many codes")
	}
	w.want(find(ann, "RIGHT"), nil)
	w.pass(fault.Of(refusals[2]).Retry + time.Second)
	w.want(find(bob, "RIGHT"), nil)
}

func TestSnapshotsAreLimitedInRate(t *testing.T) {
	w := newWorld(t)
	ann := w.player("ann")
	r := hosted.StoreRequest{ID: w.start(hosted.CreateRequest{Limit: 2}, ann), Term: 1,
		Data: make([]byte, hosted.SnapshotBytesMax)}
	for range hosted.StoreBurstMax {
		_, err := do(w, ann, hosted.Store, &r)
		w.want(err, nil)
	}
	_, err := do(w, ann, hosted.Store, &r)
	wantCode(t, err, fault.ResourceExhausted, "snapshots at once")
	w.want(w.Freeze()(), nil)
	w.pass(fault.Of(err).Retry + time.Second)
	_, err = do(w, ann, hosted.Store, &r)
	w.want(err, nil)
}

func TestMatchesPerPlayerAreLimited(t *testing.T) {
	w := newWorld(t)
	ann := w.player("ann")
	var last grid.ID
	for range session.HostedMatchesMax {
		last = w.start(hosted.CreateRequest{Limit: 2}, w.connect(ann.User, w.Origin()))
	}
	_, err := do(w, ann, hosted.Create, &hosted.CreateRequest{Limit: 2})
	wantCode(t, err, fault.ResourceExhausted, "too many hosted matches")
	other := w.start(hosted.CreateRequest{Limit: 2}, w.player("bob"))
	wantCode(t, w.enter(ann, other), fault.ResourceExhausted, "too many hosted matches")
	w.want(w.enter(ann, last), nil)
}

func TestOnlyBlocksWithTheHostCount(t *testing.T) {
	w := newWorld(t)
	ann, bob, cat, dan := w.player("ann"), w.player("bob"), w.player("cat"), w.player("dan")
	id := w.start(hosted.CreateRequest{Limit: 4}, ann, bob)
	for by, blocked := range map[*grid.Caller]*grid.Caller{bob: cat, ann: dan} {
		_, err := do(w, by, friend.Block, &friend.ChangeRequest{Users: []grid.ID{blocked.User}})
		w.want(err, nil)
	}
	w.want(w.enter(cat, id), nil)
	w.want(w.enter(dan, id), lobby.ErrFull)
}

func TestBannedOrDeletedHostIsReplaced(t *testing.T) {
	w := newWorld(t)
	ann, bob, cat := w.player("ann"), w.player("bob"), w.player("cat")
	id := w.start(hosted.CreateRequest{Limit: 4, Handover: true}, ann, bob, cat)
	_, err := do(w, &backend, account.Ban, &account.BanRequest{User: ann.User, Banned: true})
	w.want(err, nil)
	w.wantHost(id, bob, 2)
	_, err = do(w, &backend, account.Delete, &account.DeleteRequest{User: bob.User})
	w.want(err, nil)
	w.wantHost(id, cat, 3)
	if seats := w.Sizes().Of("hosted_seats").Count; seats != 1 {
		t.Errorf("%d seats are left", seats)
	}
}

func TestGuestOfADeadGatewayIsPassedOver(t *testing.T) {
	w := newWorld(t)
	ann, cat := w.player("ann"), w.player("cat")
	bob := w.connect(w.player("bob").User, grid.OriginOf(2, 1))
	id := w.start(hosted.CreateRequest{Limit: 4, Handover: true, WaitMs: 1000}, ann, bob, cat)
	w.cut(ann)
	w.Fence(bob.Origin)
	w.pass(2 * time.Second)
	w.wantHost(id, cat, 2)
}

func TestOfflineMembersLearnWhyTheyAreOut(t *testing.T) {
	w := newWorld(t)
	ann, bob, cat := w.player("ann"), w.player("bob"), w.player("cat")
	id := w.start(hosted.CreateRequest{Limit: 4}, ann, bob, cat)
	w.cut(bob)
	w.cut(cat)
	_, err := do(w, ann, hosted.Remove, &hosted.RemoveRequest{ID: id, Session: cat.Session})
	w.want(err, nil)
	w.leave(ann, id)
	if got := w.ending(bob, id) + " " + w.ending(cat, id); got != "hosted.host_left match.kicked" {
		t.Error(got)
	}
}

func TestListsAreSeparate(t *testing.T) {
	w := newWorld(t)
	ann, bob := w.player("ann"), w.player("bob")
	bob.Shadowed = true
	cave := hosted.CreateRequest{Limit: 2, Public: true, Label: `{"map":"cave"}`}
	id := w.start(cave, ann)
	w.start(cave, bob)
	w.start(hosted.CreateRequest{Limit: 2, Public: true, Label: `{"map":"hill"}`}, ann)
	w.want(w.enter(ann, grid.ID{1}), nil)
	got := w.listed(hosted.ListRequest{Query: "+label.map:cave"})
	if len(got) != 1 || got[0].ID != id || got[0].Label != cave.Label || len(w.listed(hosted.ListRequest{})) != 2 {
		t.Errorf("in a cave are %v", got)
	}
	others, err := do(w, ann, match.List, &directory.Search{})
	if err != nil || len(others.Entries) != 1 {
		t.Errorf("match.list has %v: %v", others, err)
	}
}

// The host can neither see nor remove a reservation, so a refused player must not be left with one.
func TestRefusedPlayerHoldsNoSeat(t *testing.T) {
	w := newWorld(t)
	ann, bob, cat := w.player("ann"), w.player("bob"), w.player("cat")
	id := w.start(hosted.CreateRequest{Limit: 3}, ann)
	_, err := do(w, bob, session.Enter, &session.TrackRequest{Key: string(match.Key(id)), Hidden: true})
	wantCode(t, err, fault.InvalidArgument, "hidden")
	for range session.HostedMatchesMax {
		w.start(hosted.CreateRequest{Limit: 2}, cat)
	}
	wantCode(t, w.enter(cat, id), fault.ResourceExhausted, "too many hosted matches")

	for i := range session.StreamsMax {
		key := grid.AppendKey(nil, grid.StreamRoom, fmt.Append(nil, "room", i))
		_, err = do(w, bob, session.Enter, &session.TrackRequest{Key: string(key)})
		w.want(err, nil)
	}
	wantCode(t, w.enter(bob, id), fault.ResourceExhausted, "streams")

	gone := w.player("gone")
	ctx, disconnect := context.WithCancel(t.Context())
	err = w.services.HoldSeat(ctx, gone, match.Key(id), func() error {
		disconnect()
		return ctx.Err()
	})
	w.want(err, context.Canceled)

	// Without a socket, a request about the stream gets the same permission check as a join.
	_, err = do(w, &grid.Caller{User: gone.User}, presence.List, &presence.ListRequest{Key: match.Key(id), Limit: 1})
	w.want(err, nil)

	w.want(w.enter(w.player("dan"), id), nil)
	w.want(w.enter(w.player("eve"), id), nil)
}

func TestUnapprovedPlayerNeverGetsTheSnapshot(t *testing.T) {
	w := newWorld(t)
	ann, bob, eve := w.player("ann"), w.player("bob"), w.player("eve")
	id := w.start(hosted.CreateRequest{Limit: 4, Handover: true}, ann)
	w.want(w.enter(eve, id), nil)
	w.want(w.enter(bob, id), nil)
	_, err := do(w, eve, hosted.Approve, &hosted.ApproveRequest{ID: id, Session: eve.Session})
	w.want(err, hosted.ErrNotHost)
	_, err = do(w, ann, hosted.Approve, &hosted.ApproveRequest{ID: id, Session: bob.Session})
	w.want(err, nil)
	w.leave(ann, id)
	w.wantHost(id, bob, 2)
	w.leave(bob, id)
	if got := w.ending(eve, id); got != "hosted.host_left" {
		t.Errorf("the match has ended with %q", got)
	}
}

func TestHostKeepsItsRoleThroughAnOutage(t *testing.T) {
	for _, handover := range []bool{false, true} {
		w := newWorld(t)
		ann, bob := w.player("ann"), w.player("bob")
		id := w.start(hosted.CreateRequest{Limit: 2, Handover: handover, WaitMs: 1000}, ann, bob)
		w.cut(ann)
		w.cut(bob)
		w.pass(30 * time.Second)
		w.resume(bob)
		w.pass(8 * time.Second)
		w.resume(ann)
		w.pass(time.Minute)
		w.wantHost(id, ann, 1)
	}
}
