// Package tombstone stores what an import needs to know about a deleted account, so that it does
// not undo a decision that was made after the export.
//
// A Tombstone has the account's sanctions, and checksums of its names, logins and scores. A Mark
// stands for one row that another feature has deleted, such as a friendship.
//
// # Invariants
//
//	I1  No name, login id or other text is stored. Only the marks of blocks and group bans name
//	    another player or a group, because they must come back even if the export lacks them.
//	I2  Nothing is restored twice: an import removes the checksum or the mark that it uses.
//	I3  A mark follows later decisions. Its feature changes it as it would the deleted row.
//	I4  All rows expire KeptFor after the deletion.
package tombstone

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/internal/tables"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/record"
)

const (
	// KeptFor is how long a tombstone and its marks are kept.
	KeptFor = 90 * 24 * time.Hour
	// ScoresMax is how many current scores of a deleted player can be restored.
	ScoresMax = 10_000
)

// Feature declares the tables.
var Feature = grid.Feature{
	Kinds:  0x3d00,
	Since:  5,
	Ops:    func(grid.Services) []grid.Op { return nil },
	Tables: []*record.Table{tombstones, Marks},
	// The account may have changed while the other features deleted their data.
	BeforeDeleteUser: Write,
	Expire: func(ctx context.Context, s record.Store, now int64) error {
		return cmp.Or(tables.Expire(ctx, s, tombstones, now), tables.Expire(ctx, s, Marks, now))
	},
}

var tombstones = Tombstone{}.table(record.Table{Name: "tombstones",
	Indexes: []record.Index{tables.ByExpiry}})

// Tombstone describes an account at the time of its deletion.
//
//codec:generate row
type Tombstone struct {
	user      grid.ID           `key:"deleted_id"`
	expires   int64             `column:"expires"`
	Created   int64             `column:"created"` // the account's CreatedMicros
	Verified  int64             `doc:"verified"`
	Sanctions account.Sanctions `doc:"sanctions"`
	facts     []uint32          `doc:"facts"`
	scores    []uint32          `doc:"scores"`
}

// A Fact is a statement about an account, of which a tombstone keeps a checksum.
type Fact string

// The kinds of Text, apart from the providers of logins.
const Username, DisplayName, BanReason = "the username", "the display name", "the ban's reason"

// Text is the fact that an account has a name, a login id or a reason for its ban.
func Text(kind, text string) Fact { return Fact(kind + "\x00" + text) }

// Score is the fact that a player has a score in the period that ends at a Unix time.
func Score(board string, end, score, subscore int64, metadata string) Fact {
	return Fact(fmt.Sprintf("%d %d %d %x %x", end, score, subscore, board, metadata))
}

// checksum is salted, and too short to identify a text.
func (t *Tombstone) checksum(f Fact) uint32 {
	sum := sha256.Sum256(fmt.Appendf(nil, "%x %d %s", t.user[:], t.Created, f))
	return binary.BigEndian.Uint32(sum[:])
}

// Has reports whether a fact was true at the deletion, and has not been restored yet.
func (t *Tombstone) Has(f Fact) bool {
	return slices.Contains(t.facts, t.checksum(f)) || slices.Contains(t.scores, t.checksum(f))
}

// Set adds or removes a fact.
func (t *Tombstone) Set(f Fact, has bool) {
	sum := t.checksum(f)
	is := func(other uint32) bool { return other == sum }
	if t.facts, t.scores = slices.DeleteFunc(t.facts, is), slices.DeleteFunc(t.scores, is); has {
		t.facts = append(t.facts, sum)
	}
}

// Pending reports whether no import has finished since the deletion.
func (t *Tombstone) Pending() bool { return len(t.facts) > 0 }

// Clear removes all facts. They go out of date once the account is in use again.
func (t *Tombstone) Clear() { t.facts, t.scores = nil, nil }

// Load returns a user's tombstone. Its Exists method reports whether there is one.
func Load(ctx context.Context, s record.Store, user grid.ID) (Tombstone, error) {
	rows, err := tables.OfUsers(ctx, s, tombstones, user)
	if err != nil {
		return Tombstone{}, err
	}
	return parseTombstone(rows[0])
}

// Exists reports whether the tombstone was found.
func (t *Tombstone) Exists() bool { return t.expires != 0 }

// Edit changes a user's tombstone atomically. The function may be called again.
func Edit(ctx context.Context, s record.Store, user grid.ID, edit func(*Tombstone)) error {
	return s.Update(ctx, func(tx record.Tx) error {
		row, err := tx.Get(tombstones, record.UUID(user))
		t, damaged := parseTombstone(row)
		if edit(&t); err != nil || damaged != nil || !t.Exists() {
			return cmp.Or(err, damaged)
		}
		return tx.Put(tombstones, t.row())
	})
}

// Write stores the tombstone of an account that is about to be deleted.
func Write(ctx context.Context, s *grid.Services, user grid.ID) error {
	_, none := s.Records.(record.None)
	if none || s.Clock == nil {
		return nil
	}
	x, err := (&account.Client{Calls: s.Calls}).Get(ctx, user)
	if fault.CodeOf(err) == fault.NotFound {
		return nil
	} else if err != nil {
		return err
	}
	now := s.Clock.Micros()
	t := Tombstone{user: user, expires: now + KeptFor.Microseconds(), Created: x.CreatedMicros(),
		Verified: x.Verified, Sanctions: x.Sanctions()}
	t.Set(Text(Username, x.Username), true)
	t.Set(Text(DisplayName, x.DisplayName), true)
	t.Set(Text(BanReason, x.BanReason), true)
	for _, i := range x.Identities {
		t.Set(Text(i.Provider, i.ID), true)
	}
	old, err := Load(ctx, s.Records, user)
	// A deletion that is under way has already removed the scores.
	underWay := old.Created == t.Created && t.expires-old.expires < 10*time.Minute.Microseconds()
	var running []leaderboard.OwnedRecord
	if err == nil && !underWay {
		running, err = leaderboard.RunningRecords(ctx, s.Calls, user, now/1e6, ScoresMax)
	}
	for _, o := range running {
		score := Score(o.Board, o.End, o.Record.Score, o.Record.Subscore, o.Record.Metadata)
		t.scores = append(t.scores, t.checksum(score))
	}
	if err != nil {
		return err
	}
	if old.Created == t.Created && len(t.scores) == 0 {
		t.scores = old.scores
	}
	return Edit(ctx, s.Records, user, func(stored *Tombstone) { *stored = t })
}

// PlanDeleted declares the read that Deleted makes.
func PlanDeleted(p *record.Plan, user grid.ID) { p.Get(tombstones, record.UUID(user)) }

// Deleted returns when a user was last deleted, in Unix microseconds, or 0 without a tombstone.
func Deleted(r record.Reader, user grid.ID) (int64, error) {
	row, err := r.Get(tombstones, record.UUID(user))
	if err != nil || row == nil {
		return 0, err
	}
	return row.Columns[0].Int() - KeptFor.Microseconds(), nil
}
