package leaderboard

import (
	"context"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
)

// RenamesMax is the maximum number of renames in one call of Rename.
const RenamesMax = 200

// Renaming gives an owner's records the owner's current names.
type Renaming struct {
	Owner grid.ID `codec:"ownerID"`
	// Was, unless it is empty, selects the records with this username. A backend may have stored
	// another label with a record, which then stays.
	Was string
	grid.Names
}

// renames is the body of kindRename and kindMisnamed.
//
//codec:generate command
type renames struct {
	all []Renaming `codec:"max=RenamesMax"`
}

func (r *renames) validate() (err error) {
	for i := 0; i < len(r.all) && err == nil; i++ {
		err = r.all[i].Names.Check()
	}
	return err
}

// Rename replaces the names in records of all boards and periods. It queries every slot.
func Rename(ctx context.Context, calls grid.Calls, all ...Renaming) error {
	// Most slots have no boards, and need not decode the list.
	slots, err := call.AllSlots().Where(ctx, calls, kindMisnamed, appendRenames(nil, renames{}))
	if err != nil {
		return err
	}
	body := appendRenames(nil, renames{all})
	slots, err = slots.Where(ctx, calls, kindMisnamed, body)
	if err != nil {
		return err
	}
	return slots.Repeat(ctx, calls, kindRename, body)
}

// hasMisnamed reports whether a kindRename would change anything. For an empty list, it reports
// whether the slot has records.
func (b *Boards) hasMisnamed(c renames) (call.BoolReply, error) {
	if len(c.all) == 0 {
		return call.BoolReply{Yes: b.records > 0}, nil
	}
	isMisnamed := func(r Renaming) bool {
		return slices.ContainsFunc(b.boardsOf(&r.Owner, b.byName.Len()),
			func(x *board) bool { return len(r.outdated(x)) > 0 })
	}
	found := b.needsCommand(func() bool { return slices.ContainsFunc(c.all, isMisnamed) })
	return call.BoolReply{Yes: found}, nil
}

// namesFor returns the names that replace a record's. A record without a display name gets none.
func (r *Renaming) namesFor(p *period) (names grid.Names, differ bool) {
	o, _, _ := p.locate(&r.Owner)
	d := p.set.Detail(o)
	if d == nil || d.Username == "" || r.Was != "" && d.Username != r.Was {
		return names, false
	}
	if names = r.Names; d.DisplayName == "" {
		names.DisplayName = ""
	}
	return names, names != d.Names
}

// outdated returns the ends of a board's periods in which the owner's record has other names.
func (r *Renaming) outdated(x *board) (ends []int64) {
	for _, p := range append([]period{x.now}, x.past...) {
		if !p.has(&r.Owner) {
			continue
		}
		if _, differ := r.namesFor(x.periodWith(p.end, &r.Owner)); differ {
			ends = append(ends, p.end)
		}
	}
	return ends
}

func (b *Boards) rename(t *grid.Turn, c renames) error {
	for _, r := range c.all {
		deferred := newChange(t, kindRename, appendRenames(nil, renames{[]Renaming{r}}))
		for _, x := range b.boardsToChange(&r.Owner, deferred) {
			b.renameOn(x, &r)
		}
	}
	return nil
}

func (b *Boards) renameOn(x *board, r *Renaming) {
	setNames := func(p *period) {
		names, _ := r.namesFor(p)
		o, _, _ := p.locate(&r.Owner)
		b.extraBytes += p.setNames(o, names)
	}
	for _, end := range r.outdated(x) {
		x = b.writable(x)
		if end == x.now.end {
			setNames(&x.now)
			continue
		}
		x.past = slices.Clone(x.past)
		x.edit(x.period(end), &r.Owner, setNames)
	}
}
