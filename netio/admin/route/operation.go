package route

import (
	"encoding/hex"
	"reflect"
	"strings"
	"unicode/utf8"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/audit"
	"github.com/thronggrid/throng/grid/pack"
)

// OperationScopes returns the scopes that a caller needs to run an operation by name. An operation
// of a feature that is not listed here needs OperationsAll.
func OperationScopes(op *grid.Op) []Scope {
	switch op.Name {
	case "account.find": // returns device and custom ids, which are enough to log in as the player
		return []Scope{PlayersRead, PlayersExport}
	case "account.link":
		return []Scope{PlayersLink}
	case "account.delete":
		return []Scope{PlayersDelete}
	case "board.create", "board.delete":
		return []Scope{BoardsManage}
	case "bundle.write":
		return []Scope{PlayersWrite, StorageWrite, WalletsWrite}
	case "function.call":
		return []Scope{FunctionsCall}
	case "event.publish":
		return []Scope{EventsWrite}
	}
	read, write := OperationsAll, OperationsAll
	switch feature, _, _ := strings.Cut(op.Name, "."); feature {
	case "account", "profile", "session", "presence":
		read, write = PlayersRead, PlayersWrite
	case "wallet", "purchase":
		read, write = WalletsRead, WalletsWrite
	case "storage", "index":
		read, write = StorageRead, StorageWrite
	case "board", "tournament":
		read, write = BoardsRead, BoardsWrite
	case "friend", "group", "chat", "notification":
		read, write = SocialRead, SocialWrite
	case "match", "matchmaker", "party", "turn":
		read, write = MatchesRead, MatchesWrite
	}
	if changes(op) {
		return []Scope{write}
	}
	return []Scope{read}
}

func changes(op *grid.Op) bool { return op.Write || op.Changes || op.Relay != 0 }

// AllowOperation returns an error if the caller may not run an operation that it has named. It
// makes the operation the action of the audit entry. On the admin port even reads are recorded,
// because a series of them is an export.
func (c *Call) AllowOperation(op *grid.Op, target string) error {
	c.Action = op.Name
	c.Target(target)
	for _, s := range OperationScopes(op) {
		if !c.Actor.Has(s) && !c.Actor.Has(OperationsAll) {
			return c.Require(s)
		}
	}
	if changes(op) {
		return c.BeginChange()
	}
	c.audited, c.class = !c.Backend, audit.Logins // so that a viewer cannot evict changes
	return nil
}

// leadingNames holds, for each feature, the number of strings at the start of a request (or of each
// object in it) that name the target. Other strings are contents, which may be secret.
var leadingNames = map[string]int{
	"board": 1, "tournament": 1, "function": 1, "event": 1, "index": 1, "storage": 2}

// AllowRequest is like AllowOperation, and takes the target from the operation's request: its ids,
// its stream, and the names of boards, objects and functions. Flags become details.
func (c *Call) AllowRequest(op *grid.Op, q grid.Request) error {
	fields := q.Append(nil)
	feature, _, _ := strings.Cut(op.Name, ".")
	c.addTargets(pack.NewCursor(fields), q.Fields(), leadingNames[feature], 0)
	if op.Types != nil && op.Types.Request.Kind() == reflect.Pointer {
		in, t := pack.NewCursor(fields), op.Types.Request.Elem()
		for i := range min(q.Fields(), t.NumField()) {
			value, f := pack.NewCursor(in.Raw()), t.Field(i)
			if f.Type.Kind() == reflect.Bool {
				if flag := value.Bool(); value.Err() == nil {
					c.Detail(strings.ToLower(f.Name), flag)
				}
			} else if f.Tag.Get("is") == "stream" {
				c.Target(streamName(value.Bytes()))
			}
		}
	}
	return c.AllowOperation(op, "")
}

// addTargets adds the ids and leading names among count msgpack values to the audit target.
func (c *Call) addTargets(in pack.Cursor, count, names, depth int) {
	const depthMax = 5
	for i := 0; i < count && in.Err() == nil && len(c.entry.Target) < audit.FieldBytesMax; i++ {
		value := pack.NewCursor(in.Raw())
		asID := value
		if value.IsArray() && depth < depthMax {
			n := value.Array()
			c.addTargets(value, n, names, depth+1)
		} else if name := value.String(); value.Err() == nil {
			if i < names {
				c.Target(string(name))
			}
		} else if id := asID.Bytes(); len(id) == len(grid.ID{}) && grid.ID(id) != (grid.ID{}) {
			c.Target(grid.ID(id).String())
		}
	}
}

// streamName returns the name or id in a stream's key, without the leading kind byte.
func streamName(key []byte) string {
	switch name := key[min(1, len(key)):]; {
	case utf8.Valid(name):
		return string(name)
	case len(name) == len(grid.ID{}):
		return grid.ID(name).String()
	default:
		return hex.EncodeToString(name)
	}
}
