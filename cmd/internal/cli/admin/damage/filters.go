package damage

import (
	"bytes"
	"context"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/grid/script/nk"
	"github.com/thronggrid/throng/netio/admin/game"
	"github.com/thronggrid/throng/netio/admin/route"
)

// filterFlags selects the writes of any of its functions in any of its versions.
type filterFlags struct {
	functions []string
	versions  []int
	period    game.WriteFilter
}

func (ff *filterFlags) add(f *pflag.FlagSet) {
	f.StringArrayVar(&ff.functions, "function", nil,
		"an RPC's `name`, or one that 'list' has shown; may be repeated")
	f.IntSliceVar(&ff.versions, "version", nil,
		"the version `number` of the modules; may be repeated")
	cli.TimeFlag(f, &ff.period.From, "from", cli.Ago, "the start")
	cli.TimeFlag(f, &ff.period.To, "to", cli.Ago, "the end")
}

// names returns the distinct functions. A callback without a name is recorded with a trailing
// colon, which the flag may omit. The flag still selects an RPC with that name.
func (ff *filterFlags) names() []string {
	all := slices.Clone(ff.functions)
	for _, name := range ff.functions {
		if nk.IsNameless(strings.ToLower(name)) {
			all = append(all, name+":")
		}
	}
	return distinct(all, strings.EqualFold)
}

// filters returns single filters that do not overlap, or none if the flags select everything.
func (ff *filterFlags) filters() (all []game.WriteFilter) {
	for _, function := range ff.names() {
		for _, version := range distinct(ff.versions, isSame) {
			f := ff.period
			f.Function = function
			f.Version = version
			if f != (game.WriteFilter{}) {
				all = append(all, f)
			}
		}
	}
	return all
}

// ledgerFilter returns the flags as one filter. It uses a list only for several values.
func (ff *filterFlags) ledgerFilter() game.LedgerFilter {
	f := game.LedgerFilter{WriteFilter: ff.period}
	if functions := ff.names(); len(functions) > 1 {
		f.Functions = functions
	} else {
		f.Function = functions[0]
	}
	if versions := distinct(ff.versions, isSame); len(versions) > 1 {
		f.Versions = versions
	} else {
		f.Version = versions[0]
	}
	return f
}

// findPaid returns the players who have a selected ledger entry.
func (ff *filterFlags) findPaid(ctx context.Context, t *adminclient.Client) ([]route.ID, error) {
	var users []route.ID
	for _, f := range ff.filters() {
		err := find(ctx, t, game.FindLedgerWrites, f,
			func(w game.FoundWrite) { users = appendNew(users, w.User) })
		if err != nil {
			return nil, err
		}
	}
	slices.SortFunc(users, func(a, b route.ID) int { return bytes.Compare(a[:], b[:]) })
	return slices.Compact(users), nil
}

func isSame(a, b int) bool { return a == b }

// distinct removes repeated values. The zero value selects everything, so it replaces both an empty
// list and a list that contains it.
func distinct[T comparable](values []T, equal func(a, b T) bool) (out []T) {
	var zero T
	if len(values) == 0 || slices.Contains(values, zero) {
		return []T{zero}
	}
	for _, v := range values {
		if !slices.ContainsFunc(out, func(other T) bool { return equal(v, other) }) {
			out = append(out, v)
		}
	}
	return out
}
