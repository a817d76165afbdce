package function

import (
	"cmp"
	"context"
	"net/url"
	"reflect"
	"strings"
	"sync"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/jsonform"
	"github.com/thronggrid/throng/grid/fault"
)

// builtInPrefix precedes an operation's name in the name of its built-in function.
const builtInPrefix = "throng."

// IsBuiltIn reports whether a name has the form of a built-in function's.
func IsBuiltIn(name string) bool { return strings.HasPrefix(name, builtInPrefix) }

func isGuest(c *grid.Caller) bool { return !c.Server && c.User == grid.ID{} }

// builtIns serves the operations that are declared with grid.Function. A game's function of the
// same name takes precedence, except for a client that is not logged in.
type builtIns struct {
	calls grid.Calls
	all   func() []*jsonform.Operation
}

func newBuiltIns(s *grid.Services) builtIns {
	return builtIns{s.Calls, sync.OnceValue(func() []*jsonform.Operation {
		return jsonform.Exposed(s.Ops(), grid.Function, jsonform.Of)
	})}
}

func (b builtIns) call(ctx context.Context, c *grid.Caller, r *Request) (string, error) {
	for _, o := range b.all() {
		switch {
		case builtInPrefix+o.Name != r.Name:
		case isGuest(c) && o.Expose&grid.Guest == 0:
			return "", fault.New(fault.Unauthenticated, "%s needs a session: log in first", r.Name)
		default:
			return b.run(ctx, *c, o, r)
		}
	}
	return "", ErrNone
}

func (b builtIns) run(
	ctx context.Context, c grid.Caller, o *jsonform.Operation, r *Request,
) (string, error) {
	query, _ := url.ParseQuery(r.Query) // without a session, some SDKs put the payload there
	tree, err := jsonform.Parse([]byte(cmp.Or(r.Payload, query.Get("payload"), "{}")))
	if err != nil {
		return "", err
	}
	q, wrong := o.NewRequest(tree)
	if wrong != nil {
		return "", wrong.Fault()
	}
	c.Heard = false // the operation's own hooks apply, as on the binary protocol
	reply, err := call.Do(ctx, b.calls, c, o.Operation, q)
	if err != nil {
		return "", err
	}
	return string(o.Reply.Append(nil, reflect.ValueOf(reply))), nil
}
