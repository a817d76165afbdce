package game

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/walk"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/gift"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/profile"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/script/backend"
	"github.com/thronggrid/throng/grid/storage"
	"github.com/thronggrid/throng/grid/tombstone"
	"github.com/thronggrid/throng/grid/wallet"
	"github.com/thronggrid/throng/netio/admin/game/export"
	"github.com/thronggrid/throng/netio/admin/route"
)

// ImportPlayerRequest restores a player's data from an export, without undoing later decisions.
// After a failure it can be repeated.
type ImportPlayerRequest struct {
	Export string `json:"export"` // the file that ExportPlayer has written
	// Trust restores a deleted account's names, logins and scores even if there is no tombstone to
	// check them against.
	Trust bool `json:"trust,omitempty" audit:"detail"`
}

// ImportedPlayer describes the result of an import.
type ImportedPlayer struct {
	User      route.ID `json:"user_id"`
	Recreated bool     `json:"recreated"` // the account had been deleted
	Changes   []string `json:"changes"`
	Skipped   []string `json:"skipped"` // what is not restored, and why
}

// exported is the part of an export that an import uses.
type exported struct {
	export.Account
	Objects []export.Object
	Scores  []struct {
		Board, Metadata string
		Ends            time.Time
		Score, Subscore int64
	} `json:"records"`
	Friends, Groups []exportedRelation
	Purchases       []exportedPurchase
}

type exportedRelation struct {
	User, Group route.ID
	Name, State string
	Metadata    json.RawMessage
}

// restorer imports one export. A preview takes the same steps, but do and update write nothing.
type restorer struct {
	*route.Call
	exported
	ImportedPlayer
	user    grid.ID
	preview bool
	lost    []string // describes the export's lists that no step restores

	current *account.Account
	stone   tombstone.Tombstone
	unknown bool // the account was deleted, and has no tombstone
	trust   bool // only if unknown
}

var (
	errOutdated = invalid("it has changed since the export")
	errUnknown  = invalid("there is no tombstone to show whether it changed before the deletion")
	errPreview  = errors.New("roll back the preview")
)

const importTimeout = time.Minute

func importPlayer(c *route.Call, q *ImportPlayerRequest) (ImportedPlayer, error) {
	// Finish even if the client leaves, so that no account stays half restored.
	request := c.Context
	ctx, cancel := context.WithTimeout(context.WithoutCancel(request), importTimeout)
	defer func() { cancel(); c.Context = request }()
	c.Context = ctx
	return (&restorer{Call: c}).run(q)
}

func previewImport(c *route.Call, q *ImportPlayerRequest) (ImportedPlayer, error) {
	return (&restorer{Call: c, preview: true}).run(q)
}

func (r *restorer) run(q *ImportPlayerRequest) (none ImportedPlayer, err error) {
	file := []byte(strings.TrimPrefix(q.Export, "\ufeff"))
	if err = r.survey(file); err != nil {
		return none, err
	} else if err = json.Unmarshal(file, &r.exported); err != nil {
		return none, invalid("the file is not a complete export: %v", err)
	}
	r.user, err = grid.ParseID(r.Account.User)
	if err != nil || r.Username == "" || r.Objects == nil || r.Profile == nil {
		return none, invalid("the file is not the export of an existing account")
	}
	r.ImportedPlayer.User, r.trust = route.ID(r.user), q.Trust
	r.Target(r.user.String())
	r.Detail("player", r.Username)
	for _, s := range []route.Scope{route.PlayersWrite, route.WalletsWrite, route.StorageWrite,
		route.BoardsWrite, route.SocialWrite} {
		if err := r.Require(s); err != nil {
			return none, err
		}
	}
	if err := requireAllData(r.Call); err != nil { // the reply describes the current data
		return none, err
	}
	// The logins come late, so that the player cannot act before the blocks and bans are back.
	for _, step := range []func() error{r.account, r.names, r.friends, r.groups, r.data, r.scores,
		r.gifts, r.logins, r.finish} {
		if err == nil {
			err = step()
		}
	}
	r.Detail("changes", len(r.Changes))
	r.Unchanged(r.preview || len(r.Changes) == 0)
	return r.ImportedPlayer, err
}

// survey counts a file's entries before they are decoded, because millions of tiny ones would take
// far more memory than the file. It leaves errors of syntax to the decoding.
func (r *restorer) survey(file []byte) error {
	const entryBytesMin = 24
	restored := []string{"identities", "objects", "records", "friends", "groups"}
	currenciesMax := wallet.CurrenciesMax
	if c, is := r.Calls.(*call.Client); is {
		currenciesMax = cmp.Or(c.StateLimits().Of(grid.CurrenciesBound), currenciesMax)
	}
	in, entries, currencies := json.NewDecoder(bytes.NewReader(file)), 0, 0
	for _, err := in.Token(); err == nil && in.More(); {
		key, _ := in.Token()
		var value json.RawMessage
		var list []struct{}
		name, _ := key.(string)
		if err = in.Decode(&value); strings.EqualFold(name, "wallet") {
			currencies += bytes.Count(value, []byte(","))
		}
		_ = json.Unmarshal(value, &list)
		if entries += len(list); entries > len(file)/entryBytesMin {
			return invalid("the file is not an export: most of its %d entries are empty", entries)
		} else if currencies >= currenciesMax {
			return grid.CurrenciesBound.Exceeded(fault.InvalidArgument, currencies+1, currenciesMax)
		} else if len(list) > 0 && !slices.Contains(restored, name) {
			r.lost = append(r.lost, fmt.Sprintf("the %.64s (%d in the export)", name, len(list)))
		}
	}
	return nil
}

func (r *restorer) changed(format string, args ...any) {
	r.Changes = append(r.Changes, fmt.Sprintf(format, args...))
}

func (r *restorer) skipped(format string, args ...any) {
	r.Skipped = append(r.Skipped, fmt.Sprintf(format, args...))
}

// skip notes a part that the server has refused, and returns nil. It returns any other error.
func (r *restorer) skip(what string, err error) error {
	if err == nil || !isFinal(r, err) {
		return err
	}
	r.skipped("%s: %s", what, fault.Of(err).Message)
	return nil
}

// isFinal reports whether the server has refused a write, and would do so again.
func isFinal(ctx context.Context, err error) bool {
	e := fault.Of(err)
	return !e.Unknown && e.Retry == 0 && e.Code < fault.Internal && e.Code != fault.Aborted &&
		ctx.Err() == nil
}

func (r *restorer) do(write func() error) error {
	if r.preview {
		return nil
	}
	return write()
}

func (r *restorer) update(write func(tx record.Tx, now int64) error) error {
	err := r.Records.Update(r, func(tx record.Tx) error {
		if err := write(tx, time.Now().UnixMicro()); err != nil || !r.preview {
			return err
		}
		return errPreview
	})
	if errors.Is(err, errPreview) {
		return nil
	}
	return err
}

// outdated returns the reason why a part of the export cannot be relied on.
func (r *restorer) outdated() error {
	if r.unknown {
		return errUnknown
	}
	return errOutdated
}

// restore brings back a fact that was still true at the deletion, unless there is an obstacle. It
// first removes the fact from the tombstone, so that no other import can bring it back again.
func (r *restorer) restore(
	what string, f tombstone.Fact, obstacle error, write func() error,
) error {
	if !r.trust && !r.stone.Has(f) {
		return r.skip(what, r.outdated())
	} else if obstacle != nil {
		return r.skip(what, obstacle)
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(r), 2*importTimeout)
	defer cancel()
	set := func(to bool) (had bool, err error) {
		err = tombstone.Edit(ctx, r.Records, r.user, func(t *tombstone.Tombstone) {
			had = t.Has(f)
			t.Set(f, to)
		})
		return had, err
	}
	err := r.do(func() error {
		if had, err := set(false); err != nil || !had && !r.trust {
			return cmp.Or(err, invalid("another import is restoring it"))
		}
		err := write()
		if err != nil {
			_, _ = set(true) // for a retry, which otherwise lists the fact as not restored
		}
		return err
	})
	if err == nil {
		r.changed("restore %s", what)
	}
	return r.skip(what, err)
}

// data replaces the profile, the wallet and the storage objects.
func (r *restorer) data() error {
	objects := make([]storage.Object, len(r.Objects))
	was, err := sourceOf(r.Call).Profile(r.user)
	for i, x := range r.Objects {
		o := &objects[i]
		*o = storage.Object{Collection: x.Collection, Key: x.Key, Owner: r.user, Value: x.Stored()}
		err = cmp.Or(err, setAccess(&o.Read, x.Read), setAccess(&o.Write, cmp.Or(x.Write, "none")))
	}
	if err != nil {
		return err
	}
	p, server := r.Profile, backend.Client{Calls: r.Calls, Script: true}
	kept := make([]bool, len(objects))
	b, err := server.PlanRestore(r, profile.UpdateRequest{User: r.user, AvatarURL: &p.AvatarURL,
		Language: &p.Language, Location: &p.Location, Timezone: &p.Timezone,
		Metadata: new(cmp.Or(p.Metadata, "{}"))}, r.Wallet, objects,
		func(i int, current *storage.Object) { // has what an older export lacks
			if x := &r.Objects[i]; x.Version == "" && x.Equals(current.Value) {
				objects[i].Value = current.Value
			}
			if r.Objects[i].Write == "" {
				objects[i].Read, objects[i].Write = current.Read, current.Write
			}
			kept[i] = objects[i].Value == current.Value
		})
	if err != nil {
		return err
	}
	for i, x := range r.Objects {
		if lost := x.Lost(objects[i].Value); lost != "" && !kept[i] {
			r.skipped("the object %q in %q: %s", x.Key, x.Collection, lost)
		}
	}
	if r.Recreated || was == nil || *was != *p {
		text, _ := json.Marshal(p) // cannot fail
		r.changed("set the profile to %s", text)
	}
	delta := b.Wallets[0].Amounts
	for _, currency := range slices.Sorted(maps.Keys(delta)) {
		if n := r.Wallet[currency]; delta[currency] != 0 {
			r.changed("change %q in the wallet from %d to %d", currency, n-delta[currency], n)
		}
	}
	for _, o := range b.Writes {
		r.changed("write the object %q in %q", o.Key, o.Collection)
	}
	for _, o := range b.Deletes {
		r.changed("delete the object %q in %q", o.Key, o.Collection)
	}
	b.Reopened, err = r.laterPurchases()
	if err != nil {
		return err
	}
	return r.do(func() error { return errorOf(server.Commit(r, b)) })
}

func errorOf[T any](_ T, err error) error { return err }

// scores restores the scores that the deletion has removed from current periods.
func (r *restorer) scores() (err error) {
	current := map[string]leaderboard.Record{}
	for q, more := (walk.Request{User: r.user}), len(r.Scores) > 0; more; more = q.Cursor != nil {
		var page leaderboard.OwnedReply
		page, err = route.Do(r.Call, leaderboard.Owned, &q)
		for _, o := range page.Records {
			current[fmt.Sprintln(o.End, o.Board)] = o.Record
		}
		q.Cursor = page.Next
	}
	for i := 0; i < len(r.Scores) && err == nil; i++ {
		x := &r.Scores[i]
		what, end := fmt.Sprintf("the score %d on %q", x.Score, x.Board), max(x.Ends.Unix(), 0)
		now, found := current[fmt.Sprintln(end, x.Board)]
		if found && now.Score == x.Score && now.Subscore == x.Subscore {
			continue
		}
		b, obstacle := getBoard(r.Call, &BoardRequest{x.Board})
		if obstacle != nil || int64(b.Current.End) != end {
			err = r.skip(what, cmp.Or(obstacle, invalid("its period has ended")))
			continue
		} else if found {
			obstacle = errOutdated
		} else if b.Tournament != nil {
			obstacle = invalid("a tournament takes only new attempts")
		}
		err = r.restore(what, tombstone.Score(x.Board, end, x.Score, x.Subscore, x.Metadata),
			obstacle, func() error {
				return errorOf(route.Do(r.Call, leaderboard.Write, &leaderboard.WriteRequest{
					Board: x.Board, Owner: r.user, Score: x.Score, Subscore: x.Subscore,
					Metadata: x.Metadata, Override: true, Operator: leaderboard.Set}))
			})
	}
	return err
}

func (r *restorer) gifts() error {
	var restored bool
	err := r.update(func(tx record.Tx, _ int64) (err error) {
		restored, err = gift.Restore(tx, r.user)
		return err
	})
	if restored {
		r.changed("restore any gifts that are waiting for the player")
	} else if r.unknown {
		r.skipped("any waiting gifts: there is no tombstone to show which were paid")
	}
	return err
}

// finish names the lists that a deletion loses for good.
func (r *restorer) finish() error {
	if r.Recreated {
		for _, list := range r.lost {
			r.skipped("%s: never restored", list)
		}
	}
	if r.Recreated && len(r.current.Identities) == 0 { // keep the tombstone for the right export
		r.skipped("the account has no login: import a newer export, or add a login")
		return nil
	}
	return r.do(func() error {
		return tombstone.Edit(r, r.Records, r.user, func(t *tombstone.Tombstone) {
			if t.Created == r.stone.Created { // otherwise another deletion has begun
				t.Clear()
			}
		})
	})
}
