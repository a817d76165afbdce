package hook

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/manual"
	"github.com/thronggrid/throng/grid/pack"
)

// Limits on the nesting depth and the number of values in a request that a hook returns. A language
// binding must enforce them, because a script's table can contain itself.
const (
	DepthMax  = 8
	ValuesMax = 50_000
)

// Script holds the hooks that modules registered for one name. Either function may be nil. Requests
// and replies are trees of map[string]any, []any, string, bool, int, int64 and float64.
type Script struct {
	// Before returns the request to serve. Returning nil or an error rejects the request.
	Before func(ctx context.Context, c *grid.Caller, request any) (any, error)
	After  func(ctx context.Context, c *grid.Caller, reply, request any) error
	// CheckAfter, if set, returns an error if After is overloaded. See call.Hook.Admit.
	CheckAfter func(c *grid.Caller) error
	// These flags make a hook receive JavaScript's form of messages: with camelCase names, and with
	// a zero value or nil for each field that is not set. A hook must not modify its arguments.
	CamelCaseBefore, CamelCaseAfter bool
}

// Join builds the hooks for all transports from a map of scripts, keyed by lower-case request name.
// It returns an error for an unknown name. Hooks that fail at run time are logged.
func Join(scripts map[string]Script, ops []grid.Op, log *slog.Logger) (call.Hooks, error) {
	hooks := call.Hooks{Named: make(map[string]*call.Hook),
		Ops: make(map[grid.Kind]func(*grid.Caller, []byte) *call.Hook)}
	known, ways := requests(), viewsByKind(ops)
	for _, name := range slices.Sorted(maps.Keys(scripts)) {
		if r := known[name]; r != nil {
			s := &script{r.inCamelCase(scripts[name]), r.name, log}
			e := named{r, &ignored{log: log, name: r.name}}
			hooks.Named[cmp.Or(r.envelope, r.name)] = s.hook(e)
		} else if err := checkName(name, ops, ways); err != nil {
			return call.Hooks{}, err
		}
	}
	for _, op := range ops {
		all := ways[op.Kind]
		found := make([]*call.Hook, len(all))
		for i := range all {
			v, name := &all[i], strings.ToLower(all[i].name)
			s, hooked := scripts[name]
			var e edge = listed{}
			if r := known[name]; r != nil { // check the view even if it has no hook
				var err error
				if e, err = newViewed(&op, v, r, &ignored{log: log, name: v.name}); err != nil {
					return call.Hooks{}, fmt.Errorf("mapping %s to %s: %w", op.Name, v.name, err)
				}
				s = r.inCamelCase(s)
			}
			if hooked {
				found[i] = (&script{s, v.name, log}).hook(e)
			}
		}
		if slices.ContainsFunc(found, func(h *call.Hook) bool { return h != nil }) {
			hooks.Ops[op.Kind] = picker(all, found)
		}
	}
	return hooks, nil
}

// viewsByKind returns the views of each operation that players can send. A view maps the operation
// to a Nakama request, and may apply to only some requests. Each list ends with a view that applies
// to all requests. If Nakama has no equivalent, that last view uses the operation's own name.
func viewsByKind(ops []grid.Op) map[grid.Kind][]view {
	of, ways := make(map[grid.Kind][]view), make(map[grid.Kind][]view)
	for _, v := range views() {
		of[v.kind] = append(of[v.kind], v)
	}
	for i := range ops {
		op, all := &ops[i], of[ops[i].Kind]
		if len(all) == 0 || all[len(all)-1].when != nil {
			all = append(all, view{kind: op.Kind, name: op.Name})
		}
		if !op.ServerOnly {
			ways[op.Kind] = all
		}
	}
	return ways
}

// CheckName returns an error if a hook cannot be registered under this request name. It ignores
// case.
func CheckName(name string, ops []grid.Op) error {
	if requests()[strings.ToLower(name)] != nil {
		return nil
	}
	return checkName(name, ops, viewsByKind(ops))
}

// checkName validates a hook name that is not part of Nakama's API.
func checkName(name string, ops []grid.Op, ways map[grid.Kind][]view) error {
	i := slices.IndexFunc(ops, func(op grid.Op) bool { return strings.EqualFold(op.Name, name) })
	if i < 0 {
		return fmt.Errorf("cannot register a hook for %s: there is no such request; "+
			"%s lists the names", name, manual.Page("howto/hooks.md"))
	}
	all := ways[ops[i].Kind]
	switch {
	case all == nil:
		return fmt.Errorf("cannot register a hook for %s, which players cannot send", name)
	case all[len(all)-1].name != ops[i].Name:
		return fmt.Errorf("cannot register a hook for %s: register it for %s, "+
			"which applies to all transports", name, all[len(all)-1].name)
	}
	return nil
}

// picker returns a function that selects the hook for a binary protocol request. Each element of
// all maps some requests to a Nakama request. If all[i] is the first that applies, the function
// returns hooks[i].
func picker(all []view, hooks []*call.Hook) func(*grid.Caller, []byte) *call.Hook {
	return func(c *grid.Caller, request []byte) *call.Hook {
		in := pack.NewCursor(request)
		in.Array()
		for i := range all {
			if all[i].when == nil || all[i].when(c, in) {
				return hooks[i]
			}
		}
		return nil
	}
}
